from refunds import payments, refund

from caxton.testing import TestServer


def test_a_refund_is_paid_once_wherever_it_crashes(caxton_server: TestServer) -> None:
    caxton_server.check(
        refund,
        "A7",
        setup=payments.clear,
        drive=lambda handle: handle.answer_sync(handle.question_sync("approve"), True),
        invariant=lambda result: list(payments.values()) == [900],
    )
