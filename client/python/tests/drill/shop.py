"""The application, which runs as a worker process: python -m drill.shop VERSION [FATAL_ORDER]."""

import json
import os
import sys
from dataclasses import dataclass
from urllib.error import HTTPError
from urllib.request import ProxyHandler, build_opener

from caxton import App, EffectCall, EffectFailed, FinalFailure, Run

CRASHED = 70

app = App()
fatal_orders = []
opener = build_opener(ProxyHandler({}))


@dataclass
class Order:
    id: str
    # Whether the provider honours idempotency keys for it. Otherwise the shop needs a look-up.
    keyed: bool
    # The card is declined once, so repeating that call after the fallback would pay twice.
    declined: bool


def post(call: EffectCall, service: str, item: Order) -> int | None:
    body = json.dumps({"key": call.idempotency_key, **vars(item)}).encode()
    try:
        with opener.open(f"{os.environ['DRILL_PROVIDER']}/{service}", body) as response:
            return json.load(response)
    except HTTPError as error:
        # Only a final failure also settles an earlier try whose outcome is unknown.
        if error.code == 402:
            raise FinalFailure("declined") from None
        raise


@app.task
async def pay(run: Run, item: Order) -> int:
    look_up = None if item.keyed else lambda call: post(call, "search", item)
    try:
        payment = await run.effect("card", post, "card", item, look_up=look_up)
    except EffectFailed as failure:
        if "declined" not in failure.failure:
            raise
        payment = await run.effect("bank", post, "bank", item, look_up=look_up)
    await run.effect("receipt", post, "receipt", item)
    return payment


@app.task
async def order(run: Run, item: Order) -> list[int]:
    await run.signal("confirmed")
    if item.id in fatal_orders:
        os._exit(CRASHED)
    return [await run.call("pay", pay, item), await run.signal("settled")]


if __name__ == "__main__":
    version, *fatal_orders = sys.argv[1:]
    with app.worker(version=version, lease=4, concurrency=32):
        sys.stdin.read()  # The worker ends with the drill, even if that is killed.
