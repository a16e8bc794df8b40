"""Questions to people, and their answers."""

from collections.abc import Coroutine, Generator, Sequence
from dataclasses import dataclass
from typing import Any, TypedDict

from caxton import _codec
from caxton._envelopes import check_plain
from caxton._protocol import Message, pb
from caxton._time import Duration, millis
from caxton.errors import FinalFailure


class QuestionOptions(TypedDict, total=False):
    to: str
    approvers: Sequence[str]
    permits: Any
    timeout: Duration | None
    default: str
    remind_every: Duration | None
    escalate_after: Duration | None
    escalate_to: str
    notice_queue: str


class Answer(str):
    """An answer's text. If `expired` is true, no one answered in time and this is the default."""

    by: str = ""
    note: str = ""
    expired: bool = False


@dataclass(frozen=True)
class Question:
    """A question that a run has asked. `permits` is the JSON of the call to be approved."""

    id: str
    key: str
    text: str
    choices: list[str]
    to: str
    permits: str


def new_question(text: str, choices: Sequence[str], options: QuestionOptions) -> Message:
    if unknown := options.keys() - QuestionOptions.__annotations__.keys():
        raise TypeError(
            f"unknown option '{min(unknown)}'; use {', '.join(QuestionOptions.__annotations__)}"
        )
    if isinstance(choices, str):
        raise TypeError("choices must be a list of strings")
    approvers = options.get("approvers")
    if "approvers" in options and (isinstance(approvers, str) or not approvers):
        raise TypeError("approvers must be a list of at least one identity")
    check_plain(str(text).encode(errors="replace"), "the question")
    permits, timeout = options.get("permits"), options.get("timeout")
    return pb.NewQuestion(
        text=text,
        choices=choices,
        to=options.get("to"),
        approvers=approvers,
        permits="" if permits is None else _codec.encode_bare(permits, what="permits").decode(),
        # The cluster reads 0 as no deadline, and its shortest deadline is a second.
        within_millis=0 if timeout is None else max(1000, millis(timeout)),
        default_answer=options.get("default"),
        remind_every_millis=millis(options.get("remind_every")),
        escalate_after_millis=millis(options.get("escalate_after")),
        escalate_to=options.get("escalate_to"),
        notice_queue=options.get("notice_queue"),
    )


def same_terms(recorded: Message, asked: Message) -> bool:
    """If this is false, the cluster decides whether the recorded answer still holds."""
    return bool(recorded == asked if asked.approvers else recorded.permits == asked.permits)


async def read_answer(entry: Message, data: bytes) -> Answer:
    question = entry.question
    answer = Answer(question.answer)
    answer.by, answer.note = question.answered_by, question.note
    answer.expired = question.state == pb.QUESTION_STATE_EXPIRED
    return answer


class Approval(Coroutine[Any, Any, bool]):
    """A coroutine without a truth value, because a forgotten `await` would otherwise approve."""

    def __init__(self, work: Coroutine[Any, Any, bool]) -> None:
        self._work = work

    def __bool__(self) -> bool:
        self._work.close()
        raise FinalFailure("run.approve(...) must be awaited")

    def __await__(self) -> Generator[Any, None, bool]:
        return self._work.__await__()

    def send(self, value: Any, /) -> Any:
        return self._work.send(value)

    def throw(self, *error: Any) -> Any:
        return self._work.throw(*error)

    def close(self) -> None:
        self._work.close()
