"""Passes its input through every kind of entry. The other SDKs have the same worker."""

from caxton import App, FinalFailure, KeyedAgent, StepFailed

app = App()
upper = app.remote("upper")


def fail(text):
    raise FinalFailure(text)


@app.task
async def everything(run, text: str) -> str:
    await run.effect("pay", lambda _, text: print("paid", flush=True) or text, text)
    run.say(text)
    try:
        await run.step("broken", fail, text)
    except StepFailed as error:
        assert text in str(error)
    await run.on_cancel("undo", upper, text)
    child = await run.call("child", upper, text)
    answer = await run.ask("ask", text, permits=text)
    try:
        signal = await run.signal("go")
    except Exception:
        signal = "the handler saw an error"
    run.say(signal)
    return child + answer + signal


@KeyedAgent(app, "texts", {"value": ""}).method
def append(run, state, more: str) -> str:
    state.value["value"] += more
    return state.value["value"]


app.serve()
