"""A try spends its reservation unless its cost is known."""

import builtins
import os
import random

import pytest
from test_paid_calls import failing, rejection

import caxton
from caxton import Charge, RunFailed, SyncRun


def test_a_postponed_call_spends_nothing(app, caxton_server):
    caxton_server.http("budgets/put", limit={"key": "acme", "unit": "tokens", "amount": 10_000})
    model, _ = failing(*[caxton.RetryAfter(0, charged=False)] * 3)

    @app.task
    def chat(run: SyncRun):
        run.effect("model", model, charges=[Charge("acme", "tokens", 1000)])

    with app.worker():
        chat.call_sync()
    assert int(caxton_server.http("budgets/list")["budgets"][0]["spent"]) == 1000


def test_an_unusable_result_costs_what_was_reported(app):
    def model(call):
        call.spent(caxton.CAPS_ONLY, "cents", 7)
        return "x" * 2_000_000

    @app.task(caps=[caxton.Cap("cents", 40)])
    def chat(run: SyncRun):
        run.effect("model", model, charges=[Charge(caxton.CAPS_ONLY, "cents", 10)])

    with app.worker(), pytest.raises(RunFailed, match="unusable"):
        (handle := chat.submit_sync()).result_sync()
    assert handle.caps_sync()[0].spent == 7


def chained(error, link, earlier):
    setattr(error, link, earlier)
    return error


def test_only_tries_that_were_turned_away_are_free(app):
    seed = int(os.environ.get("CAXTON_SEED", 1))
    print(f"CAXTON_SEED={seed}")
    group = builtins.ExceptionGroup
    free = [
        ConnectionRefusedError(),
        rejection(503),
        rejection(429, retry_after="0"),
        chained(ValueError(), "__cause__", rejection(529)),
        group("both", [rejection(503), rejection(429)]),
    ]
    billed = [
        ValueError(),
        TimeoutError(),
        rejection(500),
        rejection(500, retry_after="0"),
        chained(ValueError(), "__context__", rejection(429)),
        chained(rejection(500), "__context__", rejection(429, retry_after="0")),
        group("mixed", [rejection(503), ValueError()]),
    ]
    tries = [(error, text) for error in free + billed for text in ("", "text")]
    shuffle = random.Random(seed).shuffle

    @app.task(caps=[caxton.Cap("cents", 1000)])
    def chat(run: SyncRun):
        def model(call):
            if call.number <= len(tries):
                error, text = tries[call.number - 1]
                run.say(text)
                raise error

        charges = [Charge(caxton.CAPS_ONLY, "cents", 1)]
        run.effect("model", model, charges=charges, tries=30, backoff=0)

    with app.worker():
        for _ in range(3):
            shuffle(tries)
            (handle := chat.submit_sync()).result_sync(30)
            assert handle.caps_sync()[0].spent == len(tries) - len(free) + 1
