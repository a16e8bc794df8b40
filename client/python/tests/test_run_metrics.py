import contextlib
import re
from collections import Counter
from urllib.request import urlopen

import pytest
from waiting import until

from caxton import App, Charge, Client, EffectFailed, FinalFailure, StepFailed

PER_RUN = {
    "run_duration_seconds_count": 1,
    "step_failures_total false": 2,
    "step_failures_total true": 1,
    "effect_failures_total": 1,
    "effect_unknown_outcomes_total": 1,
    "budget_spent_total tokens": 100 + 30,
    "budget_spent_total runs": 1,
}


def summed(cluster):
    totals = Counter()
    for node in cluster.nodes:
        with urlopen(f"http://{node.admin_address}/metrics") as response:
            samples = re.findall(r"caxton_(\w+){(.*)} (.*)", response.read().decode())
        for name, labels, value in samples:
            if f'fleet="{cluster.fleet}",queue="flow"' in labels:
                details = re.findall(r'(?:final|unit)="(\w+)"', labels)
                totals[" ".join([name, *details])] += float(value)
    return {name: totals.get(name, 0) for name in PER_RUN}


def decline(call):
    raise FinalFailure("declined")


def generate(call):
    if call.number == 1:
        raise TimeoutError
    for key in "ab":
        call.spent(key, "tokens", 30)


@pytest.mark.long
def test_three_nodes_count_a_run_once_and_a_log_replay_adds_nothing(cluster):
    with Client() as client:
        app = App(client)
        charges = [Charge("a", "runs", 1), Charge("a", "tokens", 100), Charge("b", "tokens", 100)]
        for key, unit, _ in charges:
            client.budgets.put_sync(key, unit, 1000)

        @app.task(charges=charges[:1])
        def flow(run):
            with contextlib.suppress(StepFailed):
                run.step("bad", int, "x", tries=3, backoff=0)
            with contextlib.suppress(EffectFailed):
                run.effect("pay", decline)
            run.effect("generate", generate, tries=2, charges=charges[1:])

        def check_a_run():
            with app.worker():
                flow.call_sync()
            until(lambda: summed(cluster)["budget_spent_total runs"], "the run to be counted")
            assert summed(cluster) == PER_RUN

        check_a_run()
        cluster.kill_leader()
        cluster.start()
        assert not any(summed(cluster).values())
        check_a_run()
