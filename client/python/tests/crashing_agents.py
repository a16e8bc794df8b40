"""Agents whose process sends itself a signal around a call: METHOD before|after SIGNAL."""

import os
import signal
import sys

from caxton import App, KeyedAgent, StatefulAgent
from caxton._worker.lease import AgentLease


def apply(seen: dict[int, int], number: int) -> None:
    seen[number] = seen.get(number, 0) + 1


app = App()
ledger = StatefulAgent(app, "ledger", {}, apply, checkpoint_every=5)
copies = KeyedAgent(app, "copies", [])


@copies.method(attempts=100, backoff=0)
def copy(run, state, number: int):
    state.value.append(number)


@ledger.on_message
async def record(run, turn, number: int):
    turn.emit(number)
    turn.submit(copy.for_key("all"), number)
    turn.reply(sum(turn.state.values()))


def signal_at(method, moment, name):
    call = AgentLease.call
    pending = {(method, moment): signal.Signals[name]}

    def reach(*point):
        if number := pending.pop(point, None):
            os.kill(os.getpid(), number)

    async def call_and_signal(lease, called, request):
        reach(called, "before")
        response = await call(lease, called, request)
        reach(called, "after")
        return response

    AgentLease.call = call_and_signal


if __name__ == "__main__":
    signal_at(*sys.argv[1:])
    app.serve(lease=2)
