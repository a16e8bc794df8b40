import os
import signal
import subprocess
import sys
from contextlib import ExitStack, contextmanager

import pytest
from crashing_agents import app, copies, ledger
from waiting import until

from caxton import Client, Mailbox, OutcomeUnknown
from caxton._transport.transport import Transport

METHODS = ["Commit", "PutCheckpointChunk", "FinishCheckpoint", "TrimEvents", "CommitRecovery"]


@contextmanager
def exactly_once():
    """Yields a function that sends more numbers. Each must take effect once, and in order."""
    numbers = []

    def send(count):
        for _ in range(count):
            numbers.append(-len(numbers))
            mailbox.send_sync("ledger", numbers[-1])

    with Client() as app.client, Mailbox(app.client) as mailbox:
        app.worker().start_sync().stop_sync()
        yield send
        with app.worker():
            assert [-mailbox.receive_sync(120).value for _ in numbers] == numbers
            until(lambda: numbers[-1] in (copies.state_sync("all") or []))
        assert list(ledger.state_sync().items()) == [(number, 1) for number in numbers]
        assert copies.state_sync("all") == numbers


@pytest.fixture
def start():
    def start(*point):
        command = [sys.executable, "-m", "crashing_agents", *point]
        process = cleanup.enter_context(subprocess.Popen(command))
        cleanup.callback(process.kill)
        return process

    with ExitStack() as cleanup:
        yield start


def test_workers_killed_before_and_after_each_write(caxton_server, start):
    with exactly_once() as send:
        for method in METHODS:
            for moment in ("before", "after"):
                send(7)
                assert start(method, moment, "SIGKILL").wait(120) == -signal.SIGKILL


def test_commits_whose_responses_are_lost(caxton_server, monkeypatch):
    call = Transport.call

    async def lose_response(transport, name, *args, **options):
        response = await call(transport, name, *args, **options)
        if name == "Commit":
            raise OutcomeUnknown("no response", "OUTCOME_UNKNOWN", True)
        return response

    monkeypatch.setattr(Transport, "call", lose_response)
    with exactly_once() as send:
        send(7)


@pytest.mark.long
@pytest.mark.parametrize("replaced", [False, True])
def test_a_worker_paused_past_its_lease(caxton_server, start, replaced):
    def agent_state():
        return caxton_server.http("agents/get", agent_id="ledger")["agent"]["state"]

    with exactly_once() as send:
        send(7)
        paused = start("Commit", "before", "SIGSTOP")
        os.waitpid(paused.pid, os.WUNTRACED)
        until(lambda: agent_state() == "AGENT_STATE_LOST")
        if replaced:
            with app.worker():
                paused.send_signal(signal.SIGCONT)
                assert paused.wait(120) == 1
        else:
            paused.send_signal(signal.SIGCONT)
            until(lambda: len(ledger.state_sync()) == 7)
            paused.terminate()
            assert paused.wait(120) == 0


@pytest.mark.long
@pytest.mark.timeout(600)
def test_the_leader_is_killed_during_turns(cluster):
    with exactly_once() as send:
        send(150)
        with app.worker():
            until(ledger.state_sync)
            cluster.kill_leader()
            send(10)
            until(lambda: len(ledger.state_sync()) == 160)
