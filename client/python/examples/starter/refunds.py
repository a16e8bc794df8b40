"""A refund agent. Kill it at any point and start it again: it continues where it was."""

from caxton import App, EffectCall, Run

app = App(declare_options=True)

# A stand-in for a bank, which uses the idempotency key to drop a repeated request.
payments: dict[str, int] = {}


def load_price(order: str) -> int:
    print(f"Loading order {order}")
    return 900


def pay(call: EffectCall, cents: int) -> None:
    payments.setdefault(call.idempotency_key, cents)


@app.task
async def refund(run: Run, order: str) -> str:
    # A step's result is recorded, so the order is not loaded again after a crash.
    cents = await run.step("load", load_price, order)
    # Waiting needs no running process, whether it takes ten seconds or ten days.
    if not await run.approve("approve", f"Refund {cents} cents for {order}?"):
        return "Declined."
    # If a crash interrupts the payment, it is retried with the same idempotency key.
    await run.effect("pay", pay, cents)
    return f"Refunded {cents} cents."


if __name__ == "__main__":
    app.serve()
