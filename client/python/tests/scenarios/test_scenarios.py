"""Every SDK must behave in the same way when nodes, workers and inputs fail."""

import signal
from contextlib import ExitStack
from functools import cache

import pytest
from balancer import balancer
from scenario_driver import SDKS, Program, SdkError, Trail
from waiting import until

pytestmark = [pytest.mark.long, pytest.mark.timeout(600)]

SHORT_LEASE = 4
MIB = 1 << 20
POINTS = ["start", "load", "loaded", "pay", "paid", "pack", "end"]
RECORDED = ["load", "pay", "pack"]
PAIRS = [(a, b) for a in SDKS for b in SDKS if a.split("_")[0] != b.split("_")[0]]


@pytest.fixture(params=SDKS)
def sdk(request):
    return request.param


@pytest.fixture(scope="module")
def command(tmp_path_factory):
    return cache(lambda sdk: SDKS[sdk](tmp_path_factory.mktemp(sdk)))


@pytest.fixture
def start(cluster, command):
    def start(sdk, *functions, lease=30):
        program = Program([*command(sdk), str(lease), *functions])
        cleanup.callback(program.kill)
        assert program.receive() == "ready"
        return program

    with ExitStack() as cleanup:
        yield start


def task(cluster, run):
    return cluster.http("tasks/get", task_id=run[1])["task"]


def causes(cluster, run):
    return [failure["cause"] for failure in task(cluster, run)["failures"]]


def hold_a_run_at_each_point(client, folder):
    trails = {point: Trail(folder / point, hold=point) for point in POINTS}
    runs = {point: client.submit("order", trails[point].input) for point in POINTS}
    for trail in trails.values():
        trail.await_visit()
    return trails, runs


def assert_taken_over(point, trail, result, old, new):
    """Only the call that was in flight at `point` ran twice, and its second result counts."""
    for call in RECORDED:
        began = POINTS.index(call) <= POINTS.index(point)
        unfinished = POINTS.index(call) >= POINTS.index(point)
        expected = [old.pid] * began + [new.pid] * unfinished
        assert trail.pids(call) == expected, f"{call}, after a failure at {point}"
        assert result[call] == expected[-1]
    assert len(trail.details("pay")) == 1, "The idempotency key changed."


@pytest.mark.parametrize("fault", [signal.SIGKILL, signal.SIGSTOP])
def test_failover_behind_a_load_balancer(sdk, fault, start, cluster, tmp_path, monkeypatch):
    leader = cluster.leader()
    with balancer(sorted(cluster.addresses, key=leader.address.__eq__)) as address:
        monkeypatch.setenv("CAXTON_ADDRESSES", address)
        worker = start(sdk, "order", "pack", lease=10)
        trails, runs = hold_a_run_at_each_point(worker, tmp_path)
        leader.process.send_signal(fault)
        try:
            for trail in trails.values():
                trail.release()
            for point, run in runs.items():
                worker.result(run)
                assert [trails[point].pids(call) for call in RECORDED] == [[worker.pid]] * 3
        finally:
            leader.kill()
    assert not any(causes(cluster, run) for run in runs.values())


def test_leader_killed_mid_call(sdk, start, cluster, tmp_path):
    worker, submitter = start(sdk, "order", "pack"), start(sdk)
    trails, runs = hold_a_run_at_each_point(worker, tmp_path)
    worker.send("result", *runs["pay"], timeout=120)
    leader = cluster.leader()
    # These submissions have no ids, so only the SDK's session can prevent duplicates.
    for number in range(100):
        submitter.send("submit", "unserved", input=number)
    ids = [submitter.receive() for _ in range(10)]
    leader.kill()
    for trail in trails.values():
        trail.release()

    ids += [submitter.receive() for _ in range(90)]
    stored = cluster.http("tasks/list", filter={"queue": "unserved"}, page={"size": 200})
    assert sorted(each["id"] for each in stored["tasks"]) == sorted(ids)
    assert worker.receive() == dict.fromkeys(RECORDED, worker.pid)
    for point, run in runs.items():
        worker.result(run)
        assert [trails[point].pids(call) for call in RECORDED] == [[worker.pid]] * 3
        assert causes(cluster, run) == []


@pytest.mark.parametrize(("first", "second"), [(sdk, sdk) for sdk in SDKS] + PAIRS)
def test_worker_killed_at_each_step(first, second, start, tmp_path):
    old = start(first, "order", "pack", lease=SHORT_LEASE)
    trails, runs = hold_a_run_at_each_point(old, tmp_path)
    old.kill()
    for trail in trails.values():
        trail.release()

    new = start(second, "order", "pack")
    for point in POINTS:
        assert_taken_over(point, trails[point], new.result(runs[point]), old, new)
    assert len(set().union(*(trail.details("pay") for trail in trails.values()))) == len(POINTS)


def test_worker_paused_past_its_lease(sdk, start, tmp_path):
    old = start(sdk, "order", "pack", lease=SHORT_LEASE)
    trail = Trail(tmp_path, hold="load")
    run = old.submit("order", trail.input)
    trail.await_visit()
    old.process.send_signal(signal.SIGSTOP)
    new = start(sdk, "order", "pack")
    trail.await_visit(times=2)

    # The stale worker finishes the step first, while the run is still open.
    new.process.send_signal(signal.SIGSTOP)
    trail.release()
    old.process.send_signal(signal.SIGCONT)
    until(lambda: old.pid in trail.pids("exit"), "the stale handler to end")
    assert old.pid not in trail.pids("loaded")
    new.process.send_signal(signal.SIGCONT)
    assert new.result(run)["load"] == new.pid
    assert trail.pids("pay") == [new.pid]

    new.kill()
    assert old.result(old.submit("order", trail.input)) == dict.fromkeys(RECORDED, old.pid)


def test_handler_blocked_for_three_leases(sdk, start, cluster):
    worker = start(sdk, "block", lease=SHORT_LEASE)
    run = worker.submit("block", 3 * SHORT_LEASE)
    assert worker.result(run) == 3 * SHORT_LEASE
    assert task(cluster, run)["attempt"] == 1


def test_timeouts_of_a_task(sdk, start, cluster, tmp_path):
    worker = start(sdk, "pack")
    slow, stuck = Trail(tmp_path / "slow", hold="pack"), Trail(tmp_path / "stuck", hold="pack")
    retried = worker.submit("pack", slow.input, attempt_timeout=3)
    abandoned = worker.submit("pack", stuck.input, total_timeout=3)
    with pytest.raises(SdkError, match=r"^timeout"):
        worker.result(retried, timeout=1)

    slow.await_visit(times=2)
    slow.release()
    assert worker.result(retried) == worker.pid
    assert causes(cluster, retried)[0] == "attempt_timeout"
    with pytest.raises(SdkError, match=r"(?i)^failed.*total.timeout"):
        worker.result(abandoned)

    for field, cause in [
        ("start_timeout_millis", "start.timeout"),
        ("deadline_after_millis", "deadline"),
    ]:
        response = cluster.http("tasks/submit", tasks=[{"queue": "unserved", field: 1000}])
        with pytest.raises(SdkError, match=f"(?i)^failed.*{cause}"):
            worker.result(("unserved", response["results"][0]["submitted"]["task_id"]))


def test_timeouts_inside_a_run(sdk, start, tmp_path):
    worker = start(sdk, "expire", "charge")
    trail = Trail(tmp_path / "expire", hold="step")
    assert worker.result(worker.submit("expire", trail.input)) == ["step", "signal", "question"]
    assert trail.pids("step") == [worker.pid]

    # An effect that times out has an unknown outcome, so it is repeated with the same key.
    trail = Trail(tmp_path / "charge", hold="pay")
    run = worker.submit("charge", trail.input)
    trail.await_visit(times=2)
    trail.release()
    assert worker.result(run) == worker.pid
    assert len(trail.details("pay")) == 1


def test_cancellation(sdk, start, cluster, tmp_path):
    worker = start(sdk, "order", "pack", "reserve")

    def cancel(function, trail, point):
        run = worker.submit(function, trail.input)
        trail.await_visit(point)
        assert worker.request("cancel", *run)
        with pytest.raises(SdkError, match=r"^cancelled"):
            worker.result(run)

    running = Trail(tmp_path / "running", hold="load")
    cancel("order", running, "load")
    running.release()
    running.await_visit("exit")
    assert running.pids("loaded") == []

    cancel("order", Trail(tmp_path / "parent", hold="pack"), "pack")
    children = {"queue": "pack", "states": ["CANCELLED"]}
    until(lambda: cluster.http("tasks/list", filter=children)["tasks"], "the cancelled child")

    with_cleanup = Trail(tmp_path / "cleanup")
    cancel("reserve", with_cleanup, "reserved")
    with_cleanup.await_visit("pack")


def test_oversized_payloads(sdk, start, cluster):
    worker = start(sdk, "inflate")
    with pytest.raises(SdkError, match=r"^payload.*store"):
        worker.submit("inflate", "x" * MIB)
    for step, result, named in [(MIB, 1, "grow"), (1, MIB, "result"), (1, 10 * MIB, "result")]:
        run = worker.submit("inflate", {"step": step, "result": result})
        with pytest.raises(SdkError, match=f"^failed.*{named}.*store"):
            worker.result(run)
        assert task(cluster, run)["attempt"] == 1

    largest = MIB - len('""')
    run = worker.submit("inflate", {"step": largest, "result": largest})
    assert len(worker.result(run)) == largest


def test_malformed_payloads(sdk, start, cluster):
    worker = start(sdk, "inflate")
    cases = [
        ({"payload_text": "{not json"}, "input"),
        ({"payload_text": ""}, "input"),
        ({"payload_text": "null"}, "input"),
        ({"payload_text": "[" * 100_000}, "input"),
        ({"payload": "//79"}, "input"),
        ({"payload_text": '{"step":1,"step":2,"result":1}'}, "step"),
        ({"payload": {"step": "1", "result": 1}}, "step"),
        ({"payload": {"step": 1.5, "result": 1}}, "step"),
        ({"payload": {"step": True, "result": 1}}, "step"),
        ({"payload": {"step": 1}}, "result"),
        ({"payload": {"step": 1, "result": 1, "typo": 1}}, "typo"),
    ]
    for number, (payload, named) in enumerate(cases):
        run = ("inflate", f"malformed-{number}")
        cluster.http("tasks/submit", tasks=[{"queue": run[0], "id": run[1], **payload}])
        with pytest.raises(SdkError, match=f"^failed.*{named}"):
            worker.result(run)
        assert task(cluster, run)["attempt"] == 1
    assert worker.result(worker.submit("inflate", {"step": 1, "result": 1})) == "x"


@pytest.mark.parametrize(("first", "second"), PAIRS)
def test_call_to_another_language(first, second, start):
    parcel = {
        "text": 'Grüße, "世界" <🙂>\n',
        "data": "AP/+",
        "sent": "2030-01-02T03:04:05.678Z",
        "transit": "PT49H30M",
        "note": None,
        "weights": {"box": 0.25, "dust": 1e-9},
        "payments": [{"type": "Card", "number": "1"}, {"type": "Cash", "cents": 2**63 - 1}],
    }
    start(first, "relay")
    other = start(second, "echo")
    run = other.submit("relay", parcel)
    other.request("signal", *run, input=parcel)
    assert other.result(run) == [parcel, parcel]
