"""A handler that reaches its helper through a lazy import, which pytest would resolve in a test."""

lazy from lazy_helper import pay_each as imported


async def pay_each(run, users):
    for number, user in enumerate(users):
        await run.effect(f"pay-{number}", lambda call, name: call.idempotency_key and name, user)


async def bill(run):
    await imported(run, {"ann", "bob", "cy"})
