"""Encrypts the content of every request, and decrypts that of every response."""

from collections.abc import Iterable
from copy import deepcopy
from typing import Any

from caxton._envelopes import REFERENCE, Envelopes
from caxton._protocol import Message, pb
from caxton.errors import UnreadablePayload

# Encrypted even if empty, so that a worker without the key never starts the work.
INPUTS = {"NewTask.payload", "Compensation.payload", "Completion.result", "NewMessage.body"}
BYTES = {
    "Task.payload",
    "Task.result",
    "Grant.payload",
    "ParkedResult.result",
    "TaskOutcome.result",
    "RecordStep.result",
    "EndEffect.result",
    "RecordedEffect.result",
    "SettleEffectRequest.result",
    "Signal.payload",
    "ForkRunRequest.payload",
    "DocumentWrite.value",
    "Document.value",
    "Message.body",
    "NewEvent.body",
    "Event.body",
}
FAILURES = {
    "Failure.message",
    "RecordStep.failure",
    "EndEffect.failure",
    "NackMessagesRequest.failure",
}
TEXTS = {
    "Failure.traceback",
    "FailedAttempt.message",
    "FailedAttempt.traceback",
    "RecordedEffect.failure",
    "TaskOutcome.failure",
    "InboxMessage.failure",
    "Extension.progress",
    "Task.progress",
    "Grant.progress",
    "NewQuestion.text",
    "NewQuestion.permits",
    "Question.answer",
    "Question.note",
    "AnswerQuestionRequest.note",
}
# The cluster compares the content of these messages if their id is used again.
_IDS = {
    "NewTask": "id",
    "Signal": "id",
    "Schedule": "id",
    "ForkRunRequest": "new_task_id",
    "SubmitSagaRequest": "saga_id",
    "SubmitGroupRequest": "group_id",
    "AskQuestionRequest": "question_id",
    "AnswerQuestionRequest": "question_id",
}
_INPUT_OF = dict(name.split(".") for name in INPUTS)


def sealed(envelopes: Envelopes, request: Message) -> Message:
    """Leaves the request unchanged, because its caller may send it again."""
    if envelopes.codec is not None:
        _seal(envelopes, request := deepcopy(request), None)
    return request


def opened(envelopes: Envelopes, response: Message) -> Message:
    """A value that cannot be decrypted keeps its envelope, because a response can serve many runs.

    Only output raises UnreadablePayload.
    """
    if envelopes.codec is not None or isinstance(response, pb.ReadPartsResponse):
        _open(envelopes, response)
    return response


def _seal(envelopes: Envelopes, message: Message, context: str | None) -> None:
    type = message.DESCRIPTOR.name
    if type in ("WorkerDeclaration", "WorkerVersion"):
        return  # Its tasks only declare options.
    if type in _IDS:
        context = getattr(message, _IDS[type]) or context
    elif type == "RunItem" and message.WhichOneof("action") in ("ask", "question"):
        context = message.key
    elif type == "Part" and message.body:
        message.decrypted_bytes = len(message.body)
        message.encrypted_body, message.body = envelopes.seal(message.body), b""
    elif type == "Origin" and message.arguments_digest:
        message.encrypted_digest = envelopes.seal(message.arguments_digest.to_bytes(4, "big"))
        message.arguments_digest = 0
    for field, value in message.ListFields():
        name = f"{type}.{field.name}"
        if field.message_type:
            for inner in _messages(value):
                _seal(envelopes, inner, context)
        # Pruning must see references. Their objects are encrypted instead.
        elif (name in INPUTS or name in BYTES) and not REFERENCE.fullmatch(value):
            setattr(message, field.name, envelopes.seal(value, context))
        elif name in FAILURES:
            setattr(message, field.name, envelopes.seal_failure(value))
        elif name in TEXTS:
            setattr(message, field.name, envelopes.seal_text(value, context))
    if type in _INPUT_OF and not getattr(message, _INPUT_OF[type]):
        setattr(message, _INPUT_OF[type], envelopes.seal(b"", context))


def _open(envelopes: Envelopes, message: Message) -> None:
    type = message.DESCRIPTOR.name
    for field, value in message.ListFields():
        name = f"{type}.{field.name}"
        if field.message_type:
            for inner in _messages(value):
                _open(envelopes, inner)
        elif name in INPUTS or name in BYTES:
            setattr(message, field.name, _try_open(envelopes, value))
        elif name in TEXTS:
            text = _try_open(envelopes, value.encode()).decode(errors="replace")
            setattr(message, field.name, text)
        elif name == "Part.encrypted_body":
            message.body, message.encrypted_body = envelopes.open(value), b""
        elif name == "Origin.encrypted_digest" and len(digest := _try_open(envelopes, value)) == 4:
            message.arguments_digest, message.encrypted_digest = int.from_bytes(digest, "big"), b""
        elif name == "StreamGrantsResponse.resumed":
            outcomes = map(pb.RunOutcomes.FromString, value)
            value[:] = [opened(envelopes, each).SerializeToString() for each in outcomes]


def _try_open(envelopes: Envelopes, value: bytes) -> bytes:
    try:
        return envelopes.open(value)
    except UnreadablePayload:
        return value


def _messages(value: Any) -> Iterable[Message]:
    return [value] if hasattr(value, "ListFields") else value
