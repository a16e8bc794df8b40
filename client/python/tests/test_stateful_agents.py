import contextlib
import threading
from dataclasses import dataclass

import pytest
from pydantic import BaseModel
from waiting import until

from caxton import (
    App,
    ApplyFailed,
    CaxtonError,
    Client,
    HandlerExit,
    LeaseLost,
    Mailbox,
    NotFound,
    RunFailed,
    StatefulAgent,
)


def append(words: list[str], word: str) -> None:
    words.append(word)


@dataclass
class Length:
    characters: int


class Deposited(BaseModel):
    cents: int


class Withdrawn(BaseModel):
    cents: int


@pytest.fixture
def app(caxton_server):
    with Client() as client:
        yield App(client)


def define(app, apply=append, initial=None, **options):
    agent = StatefulAgent(app, "words", initial or [], apply, **options)

    @agent.task
    async def add(run, turn, word: str):
        turn.emit(word)
        if word.startswith("save"):
            turn.checkpoint()
        return turn.state

    return agent, add


def test_checkpoints_replace_old_events_and_can_be_migrated(app, caxton_server):
    agent, add = define(app)
    words = ["a" * 900_000, "save", "save" * 100_000]
    assert agent.state_sync() == []
    with app.worker():
        for word in words:
            add.call_sync(word)
    assert agent.state_sync() == words
    assert caxton_server.http("journals/get", agent_id="words")["journal"]["first_seq"] == "3"

    def count(length: Length, word: str) -> Length:
        return Length(length.characters + len(word))

    define(unable := App(app.client), count, Length(0), schema="2")
    with pytest.raises(CaxtonError, match="schema"):
        unable.worker().start_sync()
    migrations = {"1": lambda old: Length(len("".join(old)))}
    define(newer := App(app.client), count, Length(0), schema="2", migrations=migrations)
    with newer.worker():
        assert add.call_sync("") == {"characters": 1_300_004}


def test_recovery_skips_a_corrupt_checkpoint(app, tmp_path):
    words = ["save" * 100, "save"]
    with Client(store=tmp_path, store_above=256) as app.client:
        _, add = define(app)
        with app.worker():
            for word in words:
                add.call_sync(word)
        max(tmp_path.iterdir(), key=lambda file: file.stat().st_size).write_text("[]")
        with app.worker():
            assert add.call_sync("") == words


def test_a_newer_instance_stops_the_older_one(app):
    _, add = define(app)
    with app.worker() as older:
        add.call_sync("a")
        with app.worker():
            with pytest.raises(LeaseLost):
                older.wait_sync()
            assert add.call_sync("b") == ["a"]


def test_a_failing_apply_stops_the_agent_until_it_is_fixed(app):
    _, add = define(app, lambda words, word: 1 / 0)
    with app.worker() as worker, pytest.raises(ApplyFailed, match="event 1"):
        add.call_sync("a")
        worker.wait_sync()
    with pytest.raises(ApplyFailed):
        app.worker().start_sync()
    define(fixed := App(app.client))
    with fixed.worker():
        assert add.call_sync("b") == ["a"]


def test_mistakes_leave_the_state_intact(app):
    agent, add = define(app)
    release = threading.Event()
    mistakes = {
        "changed turn.state": lambda run, turn: turn.state.append("x"),
        "expected str": lambda run, turn: turn.emit(1),
        "inside a step": lambda run, turn: run.step("a", turn.emit, "x"),
        "has no message": lambda run, turn: turn.reply("x"),
        "nobody": lambda run, turn: turn.send("nobody", "x"),
        "rejected": lambda run, turn: [turn.emit("x") for _ in range(1001)],
        "timeout": lambda run, turn: release.wait(),
    }

    @agent.task(attempts=1)
    def make_mistake(run, turn, problem: str):
        turn.emit("lost")
        mistakes[problem](run, turn)

    with app.worker():
        add.call_sync("a")
        for problem in mistakes:
            limited = make_mistake.options(attempt_timeout=1 if problem == "timeout" else 60)
            with pytest.raises(RunFailed, match=problem):
                limited.call_sync(problem)
        assert add.call_sync("b") == ["a"]
    release.set()


def test_an_event_that_would_change_its_type_is_rejected(app):
    def apply(cents: int, event: Deposited): ...

    @StatefulAgent(app, "account", 0, apply).task
    def withdraw(run, turn):
        turn.emit(Withdrawn(cents=1))

    with app.worker(), pytest.raises(RunFailed, match="read back as Deposited"):
        withdraw.call_sync()


def test_a_suspended_turn_commits_once_with_its_tasks_and_documents(app):
    agent, add = define(app)

    @agent.task
    def add_later(run, turn):
        turn.emit("late")
        turn.submit(add, "next", id="next")
        turn.documents.put("seen", turn.state)
        with contextlib.suppress(HandlerExit):
            run.approve("go", "Continue?")

    with app.worker():
        handle = add_later.submit_sync()
        handle.question_sync()
        assert add.call_sync("early") == []
        handle.answer_sync("go", "yes")
        handle.result_sync()
        assert add.handle("next").result_sync() == ["early", "late"]
    assert app.client.documents.get_sync("seen").value == ["early"]


async def test_messages_stay_in_order_through_retries_and_waits(app):
    agent, _ = define(app)
    stepped = []

    @agent.on_message
    async def hear(run, turn, word: str):
        await run.step("once", stepped.append, word)
        turn.emit(word)
        if word == "fail" and run.attempt < 3:
            raise OSError("try again")
        if word == "sleep":
            await run.sleep("nap", 0.2)
        turn.reply(len(turn.state))

    words = ["fail", "sleep", "last"]
    async with app.worker(), Mailbox(app.client) as mailbox:
        with pytest.raises(TimeoutError):
            await mailbox.receive(0.01)
        with pytest.raises(NotFound, match="wrods"):
            await mailbox.send("wrods", "a")
        for word in words:
            await mailbox.send("words", word)
        assert [(await mailbox.receive(60)).value for _ in words] == [0, 1, 2]
    assert await agent.state() == stepped == words


def test_bad_messages_are_answered_or_become_dead_letters(app, caxton_server):
    agent, _ = define(app, message_attempts=1, message_timeout=1)
    release = threading.Event()

    @agent.on_message
    def hang(run, turn, word: str):
        release.wait()

    with app.worker(), Mailbox(app.client) as mailbox:
        mailbox.send_sync("words", b"not JSON")
        mailbox.send_sync("words", "hang")
        mailbox.send_sync("words", 1, reply_with="q")
        reply = mailbox.receive_sync(60)
    release.set()
    assert (reply.kind, reply.in_reply_to) == ("failure", "q")
    assert b"expected str" in reply.data
    dead = caxton_server.http("conversations/list-dead-messages")["messages"]
    assert [one["failure"].split(":")[0] for one in dead] == ["PayloadError", "TimeoutError"]


def test_an_unanswered_request_reaches_on_failure(app):
    agent, _ = define(app)

    @agent.task
    def ask(run, turn):
        turn.send("silent", "Hello?", reply_with="q", reply_within=0.1)

    @agent.on_failure
    def give_up(run, turn):
        turn.emit(f"{turn.message.kind} of {turn.message.in_reply_to}")

    with app.worker(), Mailbox(app.client, "silent"):
        ask.call_sync()
        assert until(agent.state_sync) == ["timeout of q"]


def test_an_agent_can_take_turns_among_its_handlers(app):
    agent = StatefulAgent(app, "turns", "", lambda text, event: text + event, take_turns=True)

    @agent.task
    def big(run, turn):
        turn.emit("big")

    @agent.task
    def small(run, turn):
        return turn.state

    handles = [function.submit_sync() for function in (big, big, big, small)]
    with app.worker():
        assert handles[-1].result_sync() == "big"
