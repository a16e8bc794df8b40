import asyncio
import random
import sys
import threading
from dataclasses import dataclass, field
from datetime import datetime, timezone
from decimal import Decimal
from urllib.error import HTTPError
from zoneinfo import ZoneInfo

import pytest
from replays import replay
from responses_server import ResponsesServer, calling
from waiting import until

pytest.importorskip("agents")

import agents
import openai
from agents import GuardrailFunctionOutput, RunContextWrapper, function_tool
from pydantic import BaseModel

from caxton import Charge, RetryAfter, current_run
from caxton.errors import RunFailed
from caxton.openai_agents import Agent, CaxtonRunner, Runner, current_call, with_options

long = pytest.mark.long
paid = []


class Receipt(BaseModel):
    amount: Decimal


@dataclass
class Cart:
    count: int = 0
    items: list = field(default_factory=list)
    notes: dict = field(default_factory=dict)
    client: object = field(default_factory=object, repr=False)


def pay(amount: int = 1):
    paid.append(amount)
    return Receipt(amount=amount)


@pytest.fixture
def api():
    paid.clear()
    with ResponsesServer() as server:
        client = openai.AsyncOpenAI(base_url=server.url, api_key="none", max_retries=0)
        agents.set_default_openai_client(client, use_for_tracing=False)
        yield server


@pytest.fixture
def start(app, api):
    """Runs a function as a task, which is replayed after each wait and once at its end."""
    functions, results = [], []

    @app.task
    async def job(run) -> str:
        results.append(str(await functions[0]()))
        replay(run)
        return results[0] if len(set(results)) == 1 else f"a replay differed: {results}"

    with app.worker(cached_runs=0):
        yield lambda function: functions.append(function) or job.submit_sync()


async def ask(agent, prompt, runner=Runner, stream=False, **options):
    if not stream:
        return (await runner.run(agent, prompt, **options)).final_output
    result = runner.run_streamed(agent, prompt, **options)
    async for _ in result.stream_events():
        pass
    return result.final_output


def answer(handle, text, note=""):
    question = handle.question_sync(timeout=20)
    handle.answer_sync(question.key, text, note=note)
    return question.text


def output_of(handle):
    text = ""
    for output in handle.follow_sync():
        text = output.text if output.replaces else text + output.text
    return text


@long
@pytest.mark.parametrize("stream", [False, True])
def test_handoffs_and_sessions_make_the_requests_of_a_plain_run(start, api, tmp_path, stream):
    billing = Agent("billing", model="gpt-5")
    clerk = Agent("clerk", tools=[function_tool(pay)], handoffs=[billing])

    async def chat(name):
        session = agents.SQLiteSession(name, tmp_path / "chat.db")
        await ask(clerk, "hello", stream=stream, session=session)
        result = await Runner.run(clerk, calling("pay", "transfer_to_billing"), session=session)
        assert result.last_agent is billing
        return result.final_output, result.context_wrapper.usage, await session.get_items()

    expected = str(asyncio.run(chat("plain")))
    assert start(lambda: chat("durable")).result_sync(20) == expected
    assert api.requests[3:] == api.requests[:3]
    assert paid == [1, 1]


@long
def test_results_keep_their_types(start):
    clerk = Agent(
        "clerk",
        tools=[function_tool(pay)],
        tool_use_behavior="stop_on_first_tool",
        output_type=Receipt,
    )

    async def both():
        return [await ask(clerk, calling("pay")), await ask(clerk, '{"amount": "2.50"}')]

    assert start(both).result_sync(20) == str([Receipt(amount=1), Receipt(amount="2.50")])


@pytest.mark.parametrize("options", [{}, pytest.param({"run_config": {}}, marks=long)])
def test_a_sub_agent_asks_and_is_charged(start, api, app, options):
    helper = Agent("helper", tools=[function_tool(pay, needs_approval=True)])
    clerk = Agent("clerk", tools=[helper.as_tool("help", "", **options)])
    charges = [Charge("desk", "tokens", 100), Charge("desk", "cents", 100)]
    runner = CaxtonRunner(
        charges=lambda _: charges, units={"cents": lambda r: r.usage.input_tokens}
    )
    prompt = calling(("help", {"input": calling(("pay", {"amount": 5}))}))
    handle = start(lambda: ask(clerk, prompt, runner, stream=True))
    for charge in charges:
        app.client.budgets.put_sync("desk", charge.unit, 1000)
    assert answer(handle, "yes") == 'Allow pay({"amount": 5})?'
    assert handle.result_sync(20) == output_of(handle) == "amount=Decimal('5')"
    assert (paid, len(api.requests)) == ([5], 4)
    assert [app.client.budgets.get_sync(*each[:2]).spent for each in charges] == [40, 28]


@long
def test_a_denial_outlasts_its_policy_and_coerced_arguments_are_asked_about(start):
    tool = function_tool(pay, needs_approval=lambda _, args, id: args["amount"] == 900)
    prompt = calling(("pay", {"amount": "900"}), ("pay", {"amount": 2}))
    handle = start(lambda: ask(Agent("clerk", tools=[tool]), prompt))
    handle.question_sync(timeout=20)
    until(lambda: paid)
    tool.needs_approval = False
    answer(handle, "no", "Too much.")
    assert handle.result_sync(20) == "The call was denied. Too much. | amount=Decimal('2')"
    assert paid == [2]


@long
@pytest.mark.parametrize("saved", [False, True])
def test_the_handler_can_decide_approvals_itself(start, api, saved):
    helper = Agent("helper", tools=[function_tool(pay, needs_approval=True)])
    clerk = Agent("clerk", tools=[helper.as_tool("help", "")])
    runner = CaxtonRunner(approval_options=False)

    async def decide():
        result = await runner.run(clerk, calling(("help", {"input": calling("pay")})))
        state = result.to_state()
        if saved:
            state = await agents.RunState.from_string(clerk, state.to_string())
        state.approve(*state.get_interruptions())
        return await ask(clerk, state, runner)

    assert start(decide).result_sync(20) == "amount=Decimal('1')"
    assert (paid, len(api.requests)) == ([1], 4)


@long
@pytest.mark.parametrize(
    ("verdict", "note", "result"),
    [
        ("done", "paid", "paid"),
        ("done", '{"id": 7}', '{"id": 7}'),
        ("done", "", "The call succeeded."),
        ("failed", "", "An error occurred while running the tool."),
    ],
)
def test_an_operator_settles_a_held_tool(start, verdict, note, result):
    @with_options(hold_for="support")
    @function_tool(timeout=0.05)
    async def refund():
        pay()
        await asyncio.Event().wait()

    handle = start(lambda: ask(Agent("clerk", tools=[refund]), calling("refund")))
    answer(handle, verdict, note)
    assert (handle.result_sync(20), paid) == (result, [1])


@long
@pytest.mark.parametrize("tries", [1, 3])
def test_a_tool_is_tried_with_one_key_before_the_model_sees_its_error(start, tries):
    @with_options(tries=tries, backoff=0.01)
    @function_tool(failure_error_function=lambda _, error: repr(error))
    def refund():
        paid.append(current_call().idempotency_key)
        raise TimeoutError("slow")

    handle = start(lambda: ask(Agent("clerk", tools=[refund]), calling("refund")))
    assert handle.result_sync(20) == "TimeoutError('slow')"
    assert paid == paid[:1] * tries


@long
@pytest.mark.filterwarnings("ignore:The clock advanced")
@pytest.mark.parametrize("status", [503, 409, 422])
def test_only_a_definite_error_after_an_interruption_reaches_the_model(
    start, caxton_server, status
):
    advanced, errors = threading.Event(), [HTTPError("", status, "", {}, None)]

    @function_tool
    async def refund():
        paid.append(current_call().idempotency_key)
        if len(paid) == 1:
            await asyncio.Event().wait()
        # Advancing the clock can interrupt a repeat too.
        await asyncio.to_thread(advanced.wait, 20)
        await current_run().step(f"alive-{len(paid)}", int)
        if errors:
            raise errors.pop()
        return "paid"

    handle = start(lambda: ask(Agent("clerk", tools=[refund]), calling("refund")))
    until(lambda: paid)
    caxton_server.advance(60, expire_leases=True, patience=0.1)
    advanced.set()
    result = "An error occurred while running the tool." if status == 422 else "paid"
    assert (handle.result_sync(40), len(set(paid)), errors) == (result, 1, [])


@long
@pytest.mark.parametrize("script", [[400], [504] * 5])
def test_a_failed_model_raises_the_clients_exception(start, api, script):
    api.script += script

    async def rescued():
        try:
            await ask(Agent("clerk"), "hi", CaxtonRunner(model_options={"backoff": 0.01}))
        except openai.APIStatusError as error:
            return error.status_code

    assert start(rescued).result_sync(20) == str(script[0])
    assert len(api.requests) == len(script)


@long
def test_retry_after_is_obeyed_and_a_broken_stream_is_taken_back(start, api, caxton_server):
    api.script += [429, "cut"]
    runner = CaxtonRunner(model_options={"backoff": 0})
    handle = start(lambda: ask(Agent("clerk"), "hello", runner, stream=True))
    until(lambda: any("retry" in entry.key for entry in handle.history_sync()))
    caxton_server.advance(3000)
    assert len(api.requests) == 1
    caxton_server.advance(600)
    assert handle.result_sync(20) == output_of(handle) == "hello"


@long
def test_a_redrive_repeats_only_the_failure_that_ended_the_run(start, api, caxton_server):
    clerk = Agent("clerk", tools=[Agent("helper").as_tool("help", "")])
    api.script += [None, 400, None, 401]

    async def twice():
        return await ask(clerk, calling(("help", {"input": "a"}))), await ask(clerk, "b")

    with pytest.raises(RunFailed, match="401"):
        (handle := start(twice)).result_sync(20)
    caxton_server.http("tasks/redrive", selection={"task_ids": [handle.id]})
    assert handle.result_sync(20) == "('An error occurred while running the tool.', 'b')"
    assert len(api.requests) == 5


@long
@pytest.mark.parametrize("interrupted", [False, True])
def test_parallel_tools_change_the_context_once(start, interrupted):
    began, ended = asyncio.Event(), asyncio.Event()

    @function_tool
    async def add(ctx: RunContextWrapper[Cart], name: str):
        if name == "quick":
            await began.wait()
        ctx.context.count += 1
        ctx.context.items.append(name)
        began.set()
        if name == "slow":
            await ended.wait()
            if interrupted and current_call().number == 1:
                raise RetryAfter(0)

    @function_tool
    def note(ctx: RunContextWrapper[Cart]):
        ctx.context.notes[7] = pay()

    class Hooks(agents.RunHooks):
        async def on_tool_end(self, ctx, agent, tool, result):
            ctx.context.count += 10
            ended.set()

    async def shop():
        clerk, options = Agent("clerk", tools=[add, note]), {"context": Cart(), "hooks": Hooks()}
        await ask(clerk, calling(("add", {"name": "slow"}), ("add", {"name": "quick"})), **options)
        await ask(clerk, calling("note"), **options)
        await current_run().sleep("replay", 0.05)
        return options["context"]

    items = ["quick", "slow"] if interrupted else ["slow", "quick"]
    assert start(shop).result_sync(20) == str(Cart(32, items, {7: Receipt(amount=1)}))
    assert paid == [1]


@long
@pytest.mark.parametrize("seed", range(6))
def test_a_replay_restores_any_mix_of_changes(start, seed):
    def change(ctx, name):
        ctx.context.count += 1
        ctx.context.items.append(name)
        ctx.context.notes |= {"last": name, name: len(ctx.context.items)}

    @function_tool
    async def add(ctx: RunContextWrapper[Cart], id: int):
        dice = random.Random(seed * 10 + id)
        for step in range(3):
            await asyncio.sleep(dice.random() / 20)
            if dice.random() < 0.5:
                change(ctx, f"{id}.{step}")
            else:
                await asyncio.to_thread(change, ctx, f"{id}.{step}")

    class Hooks(agents.RunHooks):
        async def on_tool_end(self, ctx, agent, tool, result):
            change(ctx, ctx.tool_call_id)

    async def shop():
        prompt, cart = calling(*(("add", {"id": id}) for id in range(4))), Cart()
        await ask(
            Agent("clerk", tools=[add]), prompt, context=cart, hooks=Hooks() if seed % 2 else None
        )
        return cart

    assert start(shop).result_sync(20).startswith(f"Cart(count={16 if seed % 2 else 12},")


@long
@pytest.mark.parametrize("stream", [False, True])
def test_concurrent_runs_keep_their_answers(start, api, stream):
    writer = Agent("writer")

    async def letters():
        turn = asyncio.Event()

        async def write(name):
            if name == ("ann" if current_run().attempt == 1 else "bob"):
                await turn.wait()
            turn.set()
            return await ask(writer, name, stream=stream)

        return await asyncio.gather(write("ann"), write("bob"))

    assert start(letters).result_sync(20) == "['ann', 'bob']"
    assert len(api.requests) == 2


@long
@pytest.mark.parametrize("stream", [False, True])
def test_guardrails_run_once(start, api, stream):
    @agents.input_guardrail
    async def screen(ctx, agent, input):
        return GuardrailFunctionOutput(
            pay(2), await ask(Agent("judge"), str("bad" in str(input))) == "True"
        )

    @agents.tool_output_guardrail
    def redact(data):
        return agents.ToolGuardrailFunctionOutput.reject_content("hidden", pay(3))

    tool = function_tool(pay, tool_output_guardrails=[redact])
    clerk = Agent("clerk", tools=[tool], input_guardrails=[screen])

    async def guarded():
        first = await ask(clerk, calling("pay"), stream=stream)
        with pytest.raises(agents.InputGuardrailTripwireTriggered) as tripped:
            await ask(clerk, "bad", stream=stream)
        return first, tripped.value.guardrail_result.output.output_info

    assert start(guarded).result_sync(20) == str(("hidden", Receipt(amount=2)))
    assert (sorted(paid), len(api.requests)) == ([1, 2, 2, 3], 5)


@long
@pytest.mark.parametrize("record", [True, False])
def test_a_tool_runs_an_agent_that_waits(start, api, record):
    helper = Agent("helper", tools=[function_tool(pay, needs_approval=True)])

    @with_options(record=record)
    @function_tool
    async def delegate(ctx: RunContextWrapper):
        pay(2) if record else await current_run().step("pay", pay, 2)
        await current_run().sleep("wait", 0.3)
        result = await Runner.run(helper, calling("pay"))
        ctx.usage.add(result.context_wrapper.usage)

    async def requests():
        result = await Runner.run(Agent("clerk", tools=[delegate]), calling("delegate"))
        return result.context_wrapper.usage.requests

    answer(handle := start(requests), "yes")
    assert (handle.result_sync(20), paid, len(api.requests)) == ("4", [2, 1], 4)


@long
def test_a_sub_agent_keeps_its_model_stream_and_session(start, api, tmp_path):
    session, events = agents.SQLiteSession("helper", tmp_path / "chat.db"), []
    tool = Agent("helper").as_tool(
        "help", "", on_stream=events.append, session=session, run_config={"model": "small"}
    )
    handle = start(lambda: ask(Agent("clerk", tools=[tool]), calling(("help", {"input": "a"}))))
    assert (handle.result_sync(20), output_of(handle)) == ("a", "")
    assert [request["model"] == "small" for request in api.requests] == [False, True, False]
    assert events and len(asyncio.run(session.get_items())) == 3


@long
@pytest.mark.parametrize("stream", [False, True])
def test_a_fatal_tool_does_not_repeat_its_sibling(start, stream):
    began, failed = asyncio.Event(), asyncio.Event()

    @function_tool
    async def slow():
        began.set()
        await failed.wait()
        pay()

    @function_tool(failure_error_function=None)
    async def broken():
        await began.wait()
        raise ValueError("broken")

    async def rescued():
        try:
            await ask(
                Agent("clerk", tools=[slow, broken]), calling("slow", "broken"), stream=stream
            )
        except agents.UserError as error:
            failed.set()
            return error

    assert (start(rescued).result_sync(20), paid) == ("Error running tool broken: broken", [1])


@long
def test_a_replay_does_not_change_a_shared_object_again(start):
    shared = Cart()

    @function_tool
    def add(ctx: RunContextWrapper[dict]):
        for cart in ctx.context.values():
            cart.count += 1
            cart.items.append("a")

    async def shop():
        carts = {"own": Cart(), "shared": shared}
        await ask(Agent("clerk", tools=[add]), calling("add"), context=carts)
        return list(carts.values())

    assert start(shop).result_sync(20) == str([Cart(1, ["a"])] * 2)


@long
def test_a_large_image_needs_no_object_store(start, api):
    url = "data:image/png;base64," + random.Random(1).randbytes(700_000).hex()
    tool = function_tool(lambda: agents.ToolOutputImage(image_url=url), name_override="draw")
    assert (
        start(lambda: ask(Agent("clerk", tools=[tool]), calling("draw"))).result_sync(20)[0] == "["
    )
    assert api.requests[1]["input"][-1]["output"][0]["image_url"] == url


@long
def test_a_blocking_handler_waits_for_an_approval(app, api):
    clerk = Agent("clerk", tools=[function_tool(pay, needs_approval=True)])

    @app.task
    def job(run, prompt: str) -> str:
        output = Runner.run_sync(clerk, prompt).final_output
        replay(run)
        return output

    with app.worker(cached_runs=0, concurrency=1):
        (handle := job.submit_sync(calling("pay"))).question_sync(timeout=20)
        assert job.submit_sync("not blocked").result_sync(20) == "not blocked"
        answer(handle, "yes")
        assert (handle.result_sync(20), paid) == ("amount=Decimal('1')", [1])


class ListSession:
    def __init__(self, session_id):
        self.session_id, self.items = session_id, []

    async def get_items(self, limit=None):
        return self.items[-(limit or 0) :]

    async def add_items(self, items):
        self.items += items


@long
@pytest.mark.parametrize("kind", [ListSession, agents.SQLiteSession])
def test_a_replay_fills_a_session_in_memory_again(start, kind):
    async def chat():
        session = kind("s")
        for _ in range(2):
            await ask(Agent("clerk"), "hi", session=session)
        return len(await session.get_items())

    assert start(chat).result_sync(20) == "6"


@long
@pytest.mark.filterwarnings("ignore:The clock advanced")
@pytest.mark.parametrize("stored", [False, True])
def test_an_interrupted_session_write_is_applied_once(start, caxton_server, tmp_path, stored):
    hi, other = ({"content": text, "role": "user"} for text in ("hi", "other"))

    class Session(agents.SQLiteSession):
        async def add_items(self, items):
            if paid:
                return await super().add_items(items)
            await super().add_items([*items, other] if stored else [])
            pay()
            await asyncio.Event().wait()

    asyncio.run(agents.SQLiteSession("s", tmp_path / "db").add_items([hi]))
    session = Session("s", tmp_path / "db")
    handle = start(lambda: ask(Agent("clerk"), "hi", session=session))
    until(lambda: paid)
    caxton_server.advance(60, expire_leases=True, patience=0.1)
    handle.result_sync(20)
    assert asyncio.run(session.get_items()).count(hi) == 2


@long
@pytest.mark.parametrize("early", [False, True])
def test_a_repeated_thread_never_counts_twice(start, early):
    began, ended = threading.Event(), threading.Event()
    both, loops = threading.Barrier(2, timeout=20), []

    @function_tool
    def add(ctx: RunContextWrapper[Cart], slow: bool):
        if current_call().number == 1:
            # Both calls have paused on the loop, so neither can claim a change.
            both.wait()
            asyncio.run_coroutine_threadsafe(asyncio.sleep(0), loops[0]).result()
        if early:
            ctx.context.count += 1
        if slow and current_call().number == 1:
            began.set()
            ended.wait(20)
            raise RetryAfter(0)
        began.wait(20)
        if not early:
            ctx.context.count += 1

    class Hooks(agents.RunHooks):
        async def on_tool_end(self, *_):
            ended.set()

    async def shop():
        loops.append(asyncio.get_running_loop())
        prompt, cart = calling(("add", {"slow": True}), ("add", {"slow": False})), Cart()
        await ask(Agent("clerk", tools=[add]), prompt, context=cart, hooks=Hooks())
        return cart.count

    if early:
        with pytest.raises(RunFailed, match="'count' in the context twice"):
            start(shop).result_sync(20)
    else:
        assert start(shop).result_sync(20) == "2"


class Slotted:
    __slots__ = ("also", "items", "notes")


class Notes(dict):
    pass


@long
@pytest.mark.parametrize("kind", [Cart, Slotted])
def test_a_replay_restores_aliases_slots_and_time_zones(start, kind):
    times = [datetime(2030, 1, 1, tzinfo=zone) for zone in (timezone.utc, ZoneInfo("Asia/Tokyo"))]

    @function_tool
    async def add(ctx: RunContextWrapper):
        ctx.context.items.append("a")
        ctx.context.notes["at"] = times

    async def shop():
        cart = kind()
        cart.items = cart.also = []
        cart.notes = Notes()
        await ask(Agent("clerk", tools=[add]), calling("add"), context=cart)
        return cart.also, cart.notes

    assert start(shop).result_sync(20) == str((["a"], {"at": times}))


@long
def test_a_replay_does_not_change_an_object_that_was_only_replaced(start):
    carts = [Cart(1, client=None), Cart(2, client=None)]

    @function_tool
    async def choose(ctx: RunContextWrapper[dict]):
        ctx.context["chosen"] = carts[1]

    async def shop():
        context = {"chosen": carts[0]}
        await ask(Agent("clerk", tools=[choose]), calling("choose"), context=context)
        return [cart.count for cart in (*carts, context["chosen"])]

    assert start(shop).result_sync(20) == "[1, 2, 2]"


@long
def test_blocked_tools_do_not_use_up_the_threads(start):
    # The loop's own pool has at most 32 threads.
    barrier = threading.Barrier(33, timeout=5)

    @function_tool(failure_error_function=None)
    def meet():
        return Runner.run_sync(Agent("helper"), "met").final_output if barrier.wait() == 0 else ""

    handle = start(lambda: ask(Agent("clerk", tools=[meet]), calling(*["meet"] * 33)))
    assert handle.result_sync(20).strip(" |") == "met"


@long
@pytest.mark.parametrize("formatter", [None, lambda args: f"{args.kind} {args.tool_name}"])
def test_a_denial_makes_the_requests_of_a_plain_run(start, api, tmp_path, formatter):
    wire = function_tool(pay, name_override="wire", needs_approval=True)
    clerk = Agent("clerk", tools=[wire, function_tool(pay)])

    async def chat(name):
        session = agents.SQLiteSession(name, tmp_path / "db")
        options = {"session": session, "run_config": {"tool_error_formatter": formatter}}
        result = await Runner.run(clerk, calling("wire", "pay"), **options)
        if result.interruptions:
            (state := result.to_state()).reject(*result.interruptions)
            await Runner.run(clerk, state, **options)
        await Runner.run(clerk, "thanks", **options)

    asyncio.run(chat("plain"))
    answer(handle := start(lambda: chat("durable")), "no")
    handle.result_sync(20)
    assert api.requests[3:] == api.requests[:3]


@long
@pytest.mark.parametrize("stream", [False, True])
def test_a_replay_offers_what_was_enabled_before_the_payment(start, api, stream):
    tools = [
        function_tool(pay, is_enabled=lambda *_: not paid),
        function_tool(pay, name_override="refund", is_enabled=lambda *_: bool(paid)),
    ]
    handoff = agents.handoff(Agent("billing", tools=tools), is_enabled=lambda *_: not paid)
    clerk = Agent("clerk", tools=tools, handoffs=[handoff])
    prompt = calling("pay", "pay", "transfer_to_billing")
    expected = asyncio.run(ask(clerk, prompt, stream=stream))
    paid.clear()
    assert start(lambda: ask(clerk, prompt, stream=stream)).result_sync(20) == expected
    assert (paid, api.requests[2:]) == ([1, 1], api.requests[:2])


@long
def test_a_replay_moves_and_shares_the_same_objects(start):
    @function_tool
    async def move(ctx: RunContextWrapper[dict]):
        ctx.context["current"] = receipt = ctx.context["todo"].pop(0)
        ctx.context["done"].append(receipt)
        receipt.amount += 10
        ctx.context["new"] = ctx.context["same"] = [receipt]

    async def shop():
        a, b, c = (Receipt(amount=each) for each in range(3))
        shared = {"todo": [a, b, c], "done": []}
        await ask(Agent("clerk", tools=[move]), calling("move", "move"), context=shared)
        found = [*shared["done"], *shared["todo"], shared["current"], *shared["new"]]
        same = [*map(id, found)] == [*map(id, (a, b, c, b, b))]
        return same, shared["new"] is shared["same"], [int(each.amount) for each in (a, b, c)]

    assert start(shop).result_sync(20) == "(True, True, [10, 11, 2])"


@long
def test_a_replay_does_not_reset_a_shared_object_that_was_moved(start):
    account = {"count": 0}

    @function_tool
    async def use(ctx: RunContextWrapper[dict]):
        if "free" in ctx.context:
            ctx.context["used"] = ctx.context.pop("free")
        ctx.context["used"]["count"] += 1

    async def shop():
        shared = {"free": account}
        await ask(Agent("clerk", tools=[use]), calling("use", "use"), context=shared)
        return shared["used"]["count"], account["count"]

    assert start(shop).result_sync(20) == "(2, 2)"


MCP_SERVER = """
import sys
from mcp.server.mcpserver import MCPServer
server = MCPServer("bank")
@server.tool()
def wire() -> str:
    with open(sys.argv[1], "a") as ledger:
        ledger.write("x")
    return "wired"
server.run()
"""


@long
def test_an_mcp_tool_is_approved_and_called_once(start, tmp_path):
    command = {"command": sys.executable, "args": ["-c", MCP_SERVER, str(tmp_path / "ledger")]}

    async def wire():
        async with agents.mcp.MCPServerStdio(
            command, require_approval="always", client_session_timeout_seconds=60
        ) as server:
            return await ask(Agent("clerk", mcp_servers=[server]), calling("wire"))

    answer(handle := start(wire), "yes")
    assert "wired" in handle.result_sync(60)
    assert (tmp_path / "ledger").read_text() == "x"


@long
def test_a_hosted_mcp_call_is_asked_about(start, api):
    request = {"id": "a", "name": "wire", "arguments": "{}", "server_label": "bank"}
    api.script.append([request | {"type": "mcp_approval_request"}])
    tool = agents.HostedMCPTool({"type": "mcp", "server_label": "bank", "server_url": api.url})
    handle = start(lambda: ask(Agent("clerk", tools=[tool]), "hi"))
    assert answer(handle, "no") == "Allow bank.wire({})?"
    handle.result_sync(20)
    assert api.requests[1]["input"][-1]["approve"] is False


async def chat_in_memory():
    return await ask(Agent("a"), "hi", session=agents.SQLiteSession("s"))


@pytest.mark.parametrize(
    ("program", "advice"),
    [
        (lambda: ask(agents.Agent("a"), "hi"), "Import Agent"),
        (lambda: ask(Agent("a"), "hi", agents.Runner), "Import Runner"),
        (lambda: ask(Agent("a", handoffs=[agents.Agent("b")]), "hi", stream=True), "Import Agent"),
        (lambda: ask(Agent("a", tools=[agents.Agent("b").as_tool("b", "")]), "hi"), "Import Agent"),
        (lambda: ask(Agent("a", tools=[agents.LocalShellTool(str)]), "hi"), "function tool"),
        (lambda: current_run().step("chat", chat_in_memory), "db_path"),
    ],
)
def test_what_cannot_be_recorded_is_rejected_before_any_call(start, api, program, advice):
    with pytest.raises(RunFailed, match=advice):
        start(program).result_sync(20)
    assert not api.requests
