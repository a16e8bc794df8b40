"""Requests and approves one refund on a disposable server."""

from refunds import app, refund

from caxton.testing import TestServer

with TestServer.start() as server, server.serve(app):
    handle = refund.submit_sync("A7")
    question = handle.question_sync()
    print(f"Approving: {question.text}")
    handle.answer_sync(question, True)
    print(handle.result_sync())
