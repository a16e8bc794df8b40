from caxton._engine.history import History
from caxton._engine.order import DeliveryQueue, Ticket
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
