"""A released user's durable functions. Never change a handler; README.md explains why."""

import asyncio
from datetime import timedelta

from outside import PARCEL, Card, Parcel, hang, parcel, send, visit

from caxton import (
    App,
    ChildFailed,
    EffectFailed,
    FinalFailure,
    KeyedAgent,
    SignalTimeout,
    StatefulAgent,
    StepFailed,
)

DAY, DECADES = timedelta(days=1), timedelta(days=90 * 365)

app = App()
wallet = KeyedAgent(app, "wallet", Card(""))
diary = StatefulAgent(app, "diary", [], lambda entries, entry: entries.append(entry))


def reject(call=None):
    raise FinalFailure(visit("reject", call.idempotency_key if call else ""))


def time_out(call) -> str:
    raise TimeoutError(send(call, "time-out"))


async def fails(error, operation):
    try:
        await operation
    except error:
        return True
    return False


@app.task
async def steps(run):
    async def outer() -> list[str]:
        return [
            await run.effect("inner", send, "inner"),
            await hang(),
            await run.effect("late", send, "late"),
        ]

    return [
        await run.step("typed", parcel) == PARCEL,
        await fails(StepFailed, run.step("failed", reject)),
        await run.scope(1).step("load", visit, "load"),
        await run.now("now"),
        await run.uuid("uuid"),
        (await run.random("random")).random(),
        await run.version("version", 2),
        await run.step("outer", outer),
    ]


@app.task
async def effects(run):
    def flaky(call) -> str:
        result = send(call, f"try-{call.number}")
        if call.number == 1:
            raise ValueError(result)
        return result

    return [
        await run.effect("typed", parcel) == PARCEL,
        await fails(EffectFailed, run.effect("failed", reject, tries=3)),
        await run.effect("flaky", flaky, tries=2),
        await run.scope("item").effect("pay", hang),
        await run.effect("late", send, "late"),
    ]


@app.task
async def held(run):
    return await run.effect("pay", time_out, hold_for="finance")


@app.task
async def unknown(run):
    return await run.effect("pay", hang, hold_for="finance")


@app.task
async def lookup(run):
    return await run.effect("pay", hang, look_up=lambda call: send(call, "look-up"))


@app.task
async def sleeps(run):
    await run.sleep("short", 0.001)
    await run.sleep("long", DAY)
    return await run.effect("late", send, "late")


@app.task
async def signals(run):
    return [
        (await run.signal("first", "early", returns=Card)).number,
        await fails(SignalTimeout, run.signal("missed", "go", timeout=0.001)),
        await run.signal("go"),
        await run.signal("buffered", "early"),
    ]


@app.task
async def echo(run, value: Parcel) -> Parcel:
    return value


@app.task
async def broken(run):
    reject()


@app.task
async def slow(run, value: Parcel):
    return [value == PARCEL, await run.effect("pay", hang)]


@app.task
async def children(run):
    return [
        await run.call("done", echo, PARCEL) == PARCEL,
        await fails(ChildFailed, run.call("failed", broken)),
        await run.call("running", slow, PARCEL),
    ]


@app.task
async def undo(run, value: Parcel):
    return visit("undo", value == PARCEL)


@app.task
async def cancelled(run):
    await run.on_cancel("undo", undo, PARCEL)
    await run.signal("never")


@app.task
async def parallel(run):
    limit = await run.start_sleep("limit", DECADES)
    decided = await run.any("decided", limit, await run.start_step("load", visit, "load"))
    paid = await run.start_effect("pay", send, "pay")
    go, nap = await run.start_signal("go"), await run.start_sleep("nap", DAY)
    question = await run.start_question("question", "Continue?")
    return [await decided.result(), await run.all("all", paid, go, nap, question)]


@app.task
async def race(run):
    limit = await run.start_sleep("limit", DECADES)
    winner = await run.any("any", limit, await run.start_signal("go"))
    await limit.cancel()
    return await winner.result()


@app.task
async def gathered(run):
    async def branch(name, wait):
        first = await run.scope(name).effect("first", send, name)
        return [first, await wait(), await run.scope(name).effect("late", send, f"late-{name}")]

    return await asyncio.gather(
        branch("a", lambda: run.signal("go")),
        branch("b", lambda: run.sleep("nap", DAY)),
        branch("c", lambda: run.approve("question", "Continue?")),
    )


@app.task
async def questions(run):
    return [
        await run.approve("answered", "Ship early?", permits=PARCEL),
        (await run.ask("expired", "Ignore this?", timeout=DAY, default="no")).expired,
    ]


@app.task
async def approval(run):
    return await run.approve("open", "Ship?", to="support", permits=PARCEL)


@app.task
def blocking(run):
    return [
        run.step("typed", parcel) == PARCEL,
        run.effect("pay", send, "pay"),
        run.signal("go"),
        run.effect("late", send, "late"),
    ]


@wallet.method
async def append(run, state, digit: str) -> str:
    state.value.number += digit
    await run.step("load", visit, f"load-{digit}")
    if digit == "2":
        await run.effect("pay", hang)
    return state.value.number


@app.task
async def keyed(run):
    method = append.for_key("Grüße/1")
    calls = [await run.start(digit, method, digit) for digit in "123"]
    return [await run.all("all", *calls), await run.call("4", method, "4")]


@diary.task
async def write(run, turn, entry: str):
    turn.emit(entry)
    if entry == "saved":
        turn.checkpoint()
    if entry == "open":
        await run.effect("pay", hang)
    return turn.state


@app.task
async def stateful(run):
    return [await run.call(entry, write, entry) for entry in ("saved", "logged", "open", "late")]


app.serve(lease=120)
