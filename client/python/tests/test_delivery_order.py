from caxton._engine.history import History
from caxton._engine.order import DeliveryQueue, Stall, Ticket
from caxton._protocol import pb


def test_a_late_report_of_a_retried_failure_holds_back_nothing():
    history = History("run")
    history.complete_through(2)
    queue, retried, other = DeliveryQueue(history, ""), Ticket("retried"), Ticket("other")
    for number, ticket in enumerate([retried, other], 1):
        ticket.kind, ticket.ready = pb.ENTRY_KIND_EFFECT, ticket is other
        queue.add(ticket, expected=True)
        queue.settle(ticket, number)

    queue.hold(retried)
    queue.settle(retried, 1)

    assert queue.next(lambda: 0) is other


def test_a_replay_notices_a_late_branch_that_only_the_second_outcome_overtakes(monkeypatch):
    queued = [True]
    monkeypatch.setattr("caxton._engine.order._PATIENCE_SECONDS", 0)
    monkeypatch.setattr("caxton._engine.contention.is_queued", lambda *_: bool(queued))
    history, outcomes = History("run"), {"first": 1, "late": 2, "last": 3}
    done = {"state": pb.EFFECT_STATE_DONE, "origin": pb.Origin(turn=1)}
    history.load([pb.RecordedEffect(key=k, outcome=n, **done) for k, n in outcomes.items()], 3)
    queue = DeliveryQueue(history, "")
    for ticket in map(Ticket, ["first", "last"]):
        ticket.kind, ticket.ready = pb.ENTRY_KIND_EFFECT, True
        queue.add(ticket, expected=True)
        queue.settle(ticket, outcomes[ticket.key])

    assert queue.next(lambda: 1).key == "first"
    assert queue.next(lambda: 1) is Stall.BEHIND
    assert not queue.reordered and not queue.overtaken
    queued.clear()
    assert queue.next(lambda: 1).key == "last"
    assert queue.reordered and queue.overtaken == {"late"}


def test_a_replay_notices_a_late_branch_that_a_later_operation_passes(monkeypatch):
    monkeypatch.setattr("caxton._engine.order._PATIENCE_SECONDS", 0)
    history, turns = History("run"), {"first": 1, "late": 1, "last": 3}
    entries = [
        pb.RecordedEffect(key=key, outcome=n, state=pb.EFFECT_STATE_DONE, origin={"turn": turn})
        for n, (key, turn) in enumerate(turns.items(), 1)
    ]
    history.load(entries, 3)
    queue = DeliveryQueue(history, "")
    for ticket in map(Ticket, ["first", "last"]):
        ticket.kind, ticket.ready = pb.ENTRY_KIND_EFFECT, True
        queue.add(ticket, expected=True)
        queue.settle(ticket, history.entries[ticket.key].outcome)
        assert queue.next(lambda: 1) is ticket

    assert queue.overtaken == {"late"}


def test_a_removed_operation_does_not_start_the_loser_of_a_later_race(monkeypatch):
    monkeypatch.setattr("caxton._engine.order._PATIENCE_SECONDS", 0)
    history, outcomes = History("run"), {"first": 1, "removed": 2, "winner": 3}
    done = {"state": pb.EFFECT_STATE_DONE, "origin": pb.Origin(turn=1)}
    history.load([pb.RecordedEffect(key=k, outcome=n, **done) for k, n in outcomes.items()], 3)
    queue = DeliveryQueue(history, "")
    first, winner, loser = map(Ticket, ["first", "winner", "loser"])
    for ticket in (first, winner):
        ticket.kind, ticket.ready = pb.ENTRY_KIND_EFFECT, True
        queue.add(ticket, expected=True)
        queue.settle(ticket, outcomes[ticket.key])
    assert queue.next(lambda: 1) is first
    loser.kind = pb.ENTRY_KIND_STEP
    queue.add(loser, expected=True)
    queue.hold(loser)

    assert queue.next(lambda: 1) is winner
    assert not loser.origin.inserted_at and not queue.reordered


def test_a_replay_does_not_skip_what_follows_a_queued_operation(monkeypatch):
    monkeypatch.setattr("caxton._engine.order._PATIENCE_SECONDS", 0)
    monkeypatch.setattr("caxton._engine.contention.is_queued", lambda key, *_: key == "late")
    history, turns = History("run"), {"first": 1, "late": 1, "then": 3, "last": 1}
    entries = [
        pb.RecordedEffect(key=key, outcome=n, state=pb.EFFECT_STATE_DONE, origin={"turn": turn})
        for n, (key, turn) in enumerate(turns.items(), 1)
    ]
    history.load(entries, 4)
    queue = DeliveryQueue(history, "")

    def begin(key):
        ticket = Ticket(key)
        ticket.kind, ticket.ready = pb.ENTRY_KIND_EFFECT, True
        queue.add(ticket, expected=True)
        queue.settle(ticket, history.entries[key].outcome)
        return ticket

    first, last = begin("first"), begin("last")
    assert queue.next(lambda: 1) is first
    assert queue.next(lambda: 1) is Stall.BEHIND
    for key in ("late", "then"):
        assert begin(key) is queue.next(lambda: 1)
    assert queue.next(lambda: 1) is last
    assert not queue.reordered and not queue.overtaken
