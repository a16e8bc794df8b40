"""A resume repeats the tools whose errors no model has seen, in generated trees of agents."""

import asyncio
import builtins
import random

import pytest
from agents import (
    RunConfig,
    RunHooks,
    ToolGuardrailFunctionOutput,
    ToolOutputGuardrail,
    function_tool,
)
from agents.testing import ScriptedModel, assistant_message, function_call

from caxton import EffectFailed, EffectUnknown, RunFailed, current_run
from caxton.openai_agents import Agent, CaxtonRunner
from openai_agents.support import long

SHAPES = ["plain", "step", "effect", "wrapped", "fallback", "gather", "group", "child"]
SEEDS = [0, *(pytest.param(seed, marks=long) for seed in range(1, 28))]


@pytest.mark.parametrize("seed", SEEDS)
def test_each_tool_pays_once_after_an_outage(app, seed):
    print(f"seed {seed}")
    rng, down, paid, payers, errors = random.Random(seed), [True], [], [], []
    runner = CaxtonRunner(model_options={"tries": 1})
    ending = ["raise", "doubt", "undo", "replay"][seed % 4]

    async def ask(agent):
        await runner.run(agent, "go", run_config=RunConfig(tracing_disabled=True))
        return "ok"

    def payer(name, error):
        delay = rng.choice([0, 0.05, 0.2])
        payers.append(name)

        shape = rng.choice(SHAPES) if error is ConnectionRefusedError else "plain"

        async def pay():
            run = current_run()
            if shape == "plain":
                return await send()
            if shape == "child":
                return await run.call("card", child)
            if shape == "step":
                return await run.step("card", send, tries=1)
            if shape in ("gather", "group"):
                calls = run.effect("card", send, tries=1), run.effect("mail", mail, tries=1)
                results = await asyncio.gather(*calls, return_exceptions=shape == "group")
                if failures := [each for each in results if isinstance(each, Exception)]:
                    raise builtins.ExceptionGroup("unpaid", failures)
                return "ok"
            try:
                return await run.effect("card", send, tries=1)
            except EffectFailed as failure:
                if shape == "fallback":
                    return await run.effect("bank", send, tries=1)
                if shape == "wrapped":
                    raise ValueError("unpaid") from failure
                raise

        @app.task(name=f"pay-{name}")
        async def child(run):
            return await run.effect("card", send, tries=1)

        async def mail(call):
            if down:
                raise error

        async def send(call=None):
            await asyncio.sleep(delay)
            if down and error:
                raise error
            paid.append(name)
            return "ok"

        return function_tool(pay, name_override=name)

    def tool(name):
        if len(name) > 3 or rng.random() < 0.5:
            return payer(name, rng.choice([None, ConnectionRefusedError]))
        helper = agent(name)

        async def delegate():
            return await ask(helper)

        return rng.choice([helper.as_tool(name, ""), function_tool(delegate, name_override=name)])

    def agent(name, *more):
        tools = [*(tool(name + each) for each in "abc"), *more]
        calls = [
            function_call(
                each.name,
                {"input": "go"} if each.params_json_schema["properties"] else {},
                call_id=each.name,
            )
            for each in tools
        ]

        class Model(ScriptedModel):
            async def get_response(self, **request):
                results = [each["output"] for each in request["input"] if "output" in each]
                if results and down:
                    raise ConnectionRefusedError
                errors.extend(each for each in results if each != "ok")
                output = [assistant_message("ok")] if results else calls
                return await ScriptedModel([output]).get_response(**request)

        return Agent(name, model=Model([]), tools=tools)

    clerk = agent("t", payer("last", EffectUnknown if ending == "doubt" else None))

    @app.task(backoff=0, attempts=2)
    async def job(run):
        try:
            return await ask(clerk)
        except EffectFailed as failure:
            if ending == "undo":
                await run.effect("undo", lambda call: None)
            if ending == "replay":
                raise RuntimeError("uses up the attempts") from failure
            raise

    with app.worker():
        with pytest.raises(RunFailed):
            (handle := job.submit_sync()).result_sync(30)
        before = [*paid]
        if seed % 3 == 0:
            handle.resume_sync()
            with pytest.raises(RunFailed):
                handle.result_sync(30)
        down.clear()
        handle.resume_sync()
        if ending == "undo":
            with pytest.raises(RunFailed):
                handle.result_sync(30)
            assert paid == before
        else:
            assert (handle.result_sync(30), errors, sorted(paid)) == ("ok", [], sorted(payers))


@pytest.mark.parametrize("place", ["hook", "guardrail", "stream", "queue", "sub-agent"])
@pytest.mark.parametrize(
    "reaction",
    ["effect", "log", *(pytest.param(r, marks=pytest.mark.long) for r in ("nested", "agent"))],
)
def test_a_resume_keeps_an_outage_that_a_fallback_has_followed(app, place, reaction):
    down, paid, reacted = [True], [], []
    runner, config = CaxtonRunner(model_options={"tries": 1}), RunConfig(tracing_disabled=True)

    @function_tool
    def pay():
        if down:
            raise ConnectionRefusedError
        paid.append("pay")
        return "ok"

    @function_tool
    def backup():
        paid.append("backup")

    def agent(tool):
        async def reply(input):
            if not any("output" in each for each in input):
                arguments = {"input": "go"} if tool.name == "sub" else {}
                return ScriptedModel([[function_call(tool.name, arguments, call_id=tool.name)]])
            if down and tool is not backup:
                while not reacted:
                    await asyncio.sleep(0.01)
                raise ConnectionRefusedError
            return ScriptedModel([[assistant_message("ok")]])

        class Model(ScriptedModel):
            async def get_response(self, **request):
                return await (await reply(request["input"])).get_response(**request)

            async def stream_response(self, *args, **request):
                async for event in (await reply(args[1])).stream_response(*args, **request):
                    yield event

        return Agent(tool.name, model=Model([]), tools=[tool])

    @app.task
    async def job(run):
        async def fall_back():
            await run.effect("backup", lambda call: paid.append("backup"))

        async def react(result):
            if result == "ok":
                return
            if reaction == "agent":
                await runner.run(agent(backup), "go", run_config=config)
            elif reaction == "effect":
                await fall_back()
            elif reaction == "nested":
                await run.step("react", fall_back)
            else:
                await run.step("log", lambda: None)
            reacted.append(True)

        class Hooks(RunHooks):
            async def on_tool_end(self, context, agent, tool, result):
                await react(result)

        async def guard(data):
            await react(data.output)
            return ToolGuardrailFunctionOutput.allow()

        async def read(take):
            stream = runner.run_streamed(agent(pay), "go", run_config=config)
            async for event in stream.stream_events():
                if getattr(event, "name", "") == "tool_output":
                    await take(event.item.output)

        async def consume(queue):
            await react(await queue.get())

        if place == "hook":
            await runner.run(agent(pay), "go", run_config=config, hooks=Hooks())
        elif place == "sub-agent":
            sub = agent(pay).as_tool("sub", "", hooks=Hooks())
            await runner.run(agent(sub), "go", run_config=config)
        elif place == "guardrail":
            pay.tool_output_guardrails = [ToolOutputGuardrail(guard)]
            await runner.run(agent(pay), "go", run_config=config)
        elif place == "queue":
            await asyncio.gather(consume(queue := asyncio.Queue()), read(queue.put))
        else:
            await read(react)

    with app.worker():
        with pytest.raises(RunFailed, match="ConnectionRefusedError"):
            (handle := job.submit_sync()).result_sync(30)
        handle.resume_sync()
        with pytest.raises(RunFailed, match="ConnectionRefusedError"):
            handle.result_sync(30)
        down.clear()
        handle.resume_sync()
        handle.result_sync(30)
    assert paid == ["pay" if reaction == "log" else "backup"]


@pytest.mark.parametrize("retries", [False, True])
def test_an_operator_decides_whether_a_held_tool_runs_again(app, retries):
    down, paid = [True], []
    runner = CaxtonRunner(model_options={"tries": 1}, tool_options={"hold_for": "ops"})

    @function_tool
    def pay():
        if down:
            raise ConnectionRefusedError
        paid.append(True)

    script = [
        [function_call("pay", {}, call_id="1")],
        ConnectionRefusedError(),
        [assistant_message("ok")],
    ]
    agent = Agent("clerk", model=ScriptedModel(script), tools=[pay])

    @app.task
    async def job(run):
        await runner.run(agent, "go", run_config=RunConfig(tracing_disabled=True))

    with app.worker():
        with pytest.raises(RunFailed):
            (handle := job.submit_sync()).result_sync(30)
        handle.resume_sync()
        handle.answer_sync(handle.question_sync(timeout=30).key, "repeat")
        question = handle.question_sync(timeout=30)
        down.clear()
        assert not paid
        handle.answer_sync(question.key, "repeat" if retries else "failed")
        handle.result_sync(30)
    assert len(paid) == retries


def test_a_resume_repeats_a_failed_tool_if_the_attempt_ended_before_the_next_model_call(app):
    down, paid, passes = [True], [], []

    class Hooks(RunHooks):
        async def on_tool_end(self, *_):
            passes[-1].set()
            await asyncio.sleep(30 if down else 0)

    def pay():
        if down:
            raise ConnectionRefusedError
        paid.append(1)

    async def ask():
        turns = [[function_call("pay", {}, call_id="1")], [assistant_message("ok")]]
        model = ScriptedModel(turns if down else turns[1:])
        clerk = Agent("clerk", model=model, tools=[function_tool(pay)])
        config = RunConfig(tracing_disabled=True)
        await CaxtonRunner().run(clerk, "go", hooks=Hooks(), run_config=config)

    async def other(run):
        await passes[-1].wait()
        await run.effect("unrelated", lambda call: None)
        await run.effect("doubtful", doubtful, tries=1)

    async def doubtful(call):
        if down:
            raise EffectUnknown("no response")

    @app.task(attempts=1)
    async def job(run):
        passes.append(asyncio.Event())
        await asyncio.gather(other(run), ask())

    with app.worker():
        with pytest.raises(RunFailed):
            (handle := job.submit_sync()).result_sync(30)
        down.clear()
        handle.resume_sync()
        handle.result_sync(30)
    assert paid == [1]
