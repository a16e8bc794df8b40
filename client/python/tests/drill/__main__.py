"""Runs orders through a provider outage, a deployment that crashes, and a restore.

In client/python, run: PYTHONPATH=src:tests python -m drill
"""

import argparse
import os
import random
import tempfile
from contextlib import ExitStack
from pathlib import Path

from drill import incidents
from drill.shop import Order
from drill.stage import Stage

# With fewer, a wave would lack some kind of order.
ORDERS_MIN = 150


def main(arguments=None):
    parser = argparse.ArgumentParser(prog="python -m drill", description=__doc__)
    parser.add_argument("--orders", type=int, default=12_000)
    parser.add_argument("--nodes", type=int, choices=(1, 3, 5), default=3)
    parser.add_argument("--seed", type=int, default=random.randrange(1 << 30))
    parser.add_argument("--out", help="the folder in which to keep the data and logs")
    parser.add_argument("--omit", help="an option that the operator forgets: --omit=--paused")
    options = parser.parse_args(arguments)
    if options.orders < ORDERS_MIN:
        parser.error(f"--orders must be at least {ORDERS_MIN}")
    os.environ.setdefault("CAXTON_COMMAND", str(Path(__file__).resolve().parents[4] / "bin/caxton"))
    folder = Path(tempfile.mkdtemp(prefix="drill-", dir=options.out))
    print(f"The seed is {options.seed}, and the logs are in {folder}.", flush=True)

    orders = [Order(f"order-{n}", n % 2 == 0, n % 3 == 0) for n in range(options.orders)]
    first, second, third = incidents.split(orders, 3)
    with ExitStack() as cleanup:
        stage = Stage(cleanup, folder, options.nodes, options.omit)
        incidents.outage(stage, first)
        fixed = incidents.bad_deployment(stage, second, random.Random(options.seed).choice(second))
        incidents.restore(stage, third)
        assert not fixed.exits, "the workers did not survive the restore"
        incidents.audit(stage, orders)


if __name__ == "__main__":
    main()
