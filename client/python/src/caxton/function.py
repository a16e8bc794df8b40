"""Durable functions, as their callers and their workers see them."""

from __future__ import annotations

import inspect
import re
import time
from collections.abc import Callable, Mapping, Sequence
from functools import partial
from typing import TYPE_CHECKING, Any, Generic, TypedDict, TypeVar, Unpack

from caxton import _codec, _trace
from caxton._engine.detours import Detours
from caxton._engine.waits import decode_once
from caxton._protocol import Message, pb
from caxton._runtime import blocking, invoke, is_async
from caxton._time import Duration, limit, millis
from caxton.caps import Cap, _merged
from caxton.charge import Charge, _messages
from caxton.errors import FinalFailure
from caxton.handle import Handle
from caxton.run.held_keys import check_direct_call
from caxton.run.run import Run
from caxton.run.sync import SyncRun

if TYPE_CHECKING:
    from caxton.app import App
    from caxton.client import Client

In = TypeVar("In")
Out = TypeVar("Out")

_NAME = re.compile(r"[A-Za-z0-9._:/-]{1,128}")
# A waiting write makes the session retain all later responses, so a longer wait uses a read.
_EXECUTE_SECONDS = 0.5
# The cluster would read a zero in these fields as a request for the declared value.
_CLEARABLE = (
    "attempt_timeout_millis",
    "start_timeout_millis",
    "total_timeout_millis",
    "delay_millis",
    "priority",
    "ordering_key",
    "fairness_key",
    "pause_on_failure",
)


class TaskOptions(TypedDict, total=False):
    """The options of a function's runs."""

    attempts: int
    backoff: Duration
    attempt_timeout: Duration
    total_timeout: Duration
    start_timeout: Duration
    delay: Duration
    priority: int
    ordering_key: str
    fairness_key: str
    labels: Mapping[str, str]
    charges: Sequence[Charge]
    caps: Sequence[Cap]
    pause_on_failure: bool


class Function(Generic[In, Out]):
    """A durable function. Each run is a task in the queue that has the function's name."""

    def __init__(
        self, app: App, name: str, input_type: Any, output_type: Any, options: Mapping[str, Any]
    ) -> None:
        if not _NAME.fullmatch(name):
            raise ValueError(
                f"the name is {name!r}, but must have 1 to 128 characters of [A-Za-z0-9._:/-]"
            )
        self.name = name
        self._app = app
        self._input_type = input_type
        self._output_type = output_type
        self._options = options
        self._template = _template(name, options)
        self._cleared = [
            field
            for field in (_CLEARABLE if app._declares_options else ("pause_on_failure",))
            if field.removesuffix("_millis") in options and not getattr(self._template, field)
        ]

    if not TYPE_CHECKING:

        def __call__(self, *args, **kwargs):
            raise TypeError(
                f"{self.name} is a durable function. In a handler, use "
                f"run.call(key, {self.name}, input); elsewhere, use its call or submit method"
            )

    def __repr__(self) -> str:
        return f"<durable function {self.name}>"

    def options(self, **options: Unpack[TaskOptions]) -> Function[In, Out]:
        """Returns a copy with other options. Labels and caps are added to the existing ones."""
        labels = {**self._options.get("labels", {}), **options.get("labels", {})}
        caps = _merged(options.get("caps", ()), self._options.get("caps", ()))
        merged = {**self._options, **options, "labels": labels, "caps": caps}
        return Function(self._app, self.name, self._input_type, self._output_type, merged)

    def handle(self, id: str) -> Handle[Out]:
        """Returns a handle to an existing run, without contacting the cluster."""
        return Handle(self._app.client, id, self._output_type)

    async def submit(self, input: In | None = None, *, id: str = "") -> Handle[Out]:
        """Starts a run. Submitting the same id and input again returns the existing run."""
        task = await self._new_task(input)
        task.id = id
        send = partial(self._app.client._transport.item, "SubmitTasks", "tasks", task)
        result = await self._app.client._submit(send, task, input, self._input_type)
        return self.handle(id or result.submitted.task_id)

    async def call(
        self, input: In | None = None, *, id: str = "", timeout: Duration | None = None
    ) -> Out:
        """Starts a run and waits for its result. Inside a handler, use `Run.call` instead."""
        begun, left = time.monotonic(), limit(timeout)
        wait = _EXECUTE_SECONDS if left is None else max(0.001, min(left, _EXECUTE_SECONDS))
        request = pb.ExecuteTaskRequest(task=await self._new_task(input), wait_millis=millis(wait))
        request.task.id = id
        # A call with an id may refer to a run that has already ended.
        if not id:
            check_direct_call(self._app.client.fleet, request.task)
        send = partial(self._app.client._transport.call, "ExecuteTask", request, wait)
        response = await self._app.client._submit(send, request.task, input, self._input_type)
        handle = self.handle(response.task_id)
        if response.task.state == pb.TASK_STATE_COMPLETED:
            return await handle._outcome(response.task)
        return await handle.result(None if left is None else begun + left - time.monotonic())

    submit_sync = blocking(submit)
    call_sync = blocking(call)

    async def _new_task(self, input: Any, client: Client | None = None) -> Message:
        if self._input_type is None and input is not None:
            raise TypeError(f"{self.name} takes no input")
        payload = await (client or self._app.client)._pack(
            input, self._input_type, f"the input of '{self.name}'"
        )
        task = pb.NewTask(payload=payload, cleared_options=self._cleared)
        task.MergeFrom(self._template)
        _trace.inject(task)
        return task


def _template(queue: str, options: Mapping[str, Any]) -> Message:
    if unknown := options.keys() - TaskOptions.__annotations__.keys():
        raise TypeError(
            f"unknown option '{min(unknown)}'; use {', '.join(TaskOptions.__annotations__)}"
        )
    get = options.get
    if get("attempts", 1) < 1:
        raise ValueError(f"attempts is {get('attempts')}, but must be at least 1")
    # The cluster reads a backoff of 0 as its default.
    backoff = max(1, millis(get("backoff"))) if "backoff" in options else 0
    retry = pb.RetryPolicy(attempts_max=get("attempts"), backoff_initial_millis=backoff)
    return pb.NewTask(
        queue=queue,
        retry=retry if retry.ByteSize() else None,
        attempt_timeout_millis=millis(get("attempt_timeout")),
        total_timeout_millis=millis(get("total_timeout")),
        start_timeout_millis=millis(get("start_timeout")),
        delay_millis=millis(get("delay")),
        priority=get("priority"),
        ordering_key=get("ordering_key"),
        fairness_key=get("fairness_key"),
        labels=[pb.Label(key=key, value=value) for key, value in sorted(get("labels", {}).items())],
        charges=_messages(get("charges", ())),
        caps=[cap._message() for cap in _merged(get("caps", ()))],
        pause_on_failure=get("pause_on_failure"),
    )


class Handler:
    """Adapts a user's function, whose optional input follows `skip` other parameters."""

    def __init__(self, function: Callable[..., Any], skip: int = 1) -> None:
        types = _codec.hints(function)
        parameters = list(inspect.signature(function).parameters.values())
        name = getattr(function, "__name__", "the handler")
        self.blocking = not is_async(function) and not is_async(inspect.unwrap(function))
        expected = SyncRun if self.blocking else Run
        if (
            len(parameters) < skip
            or any(extra.default is extra.empty for extra in parameters[skip + 1 :])
            or types.get(parameters[0].name, Any) not in (Any, Run, expected)
        ):
            state = ", the state" if skip > 1 else ""
            raise TypeError(
                f"{name} must take a {expected.__name__}{state} and at most one input. "
                "To pass several values, use a dataclass"
            )
        if inspect.isgeneratorfunction(function) or inspect.isasyncgenfunction(function):
            raise TypeError(f"{name} must not be a generator; stream its output with run.say")
        self._function = function
        self._input = parameters[skip] if len(parameters) > skip else None
        self.input_type = types.get(self._input.name, Any) if self._input else None
        self.output_type = types.get("return", Any)

    async def __call__(self, run: Run, *args: Any) -> bytes:
        payload, input = run._grant.payload, self._input
        if input and (input.default is input.empty or payload not in (b"", b"null")):
            # An unknown field is a typo in a new run, but may have been removed from an older one.
            strict = not run._live.history.entries
            data, what = await run.client._references.load(payload), f"the input of '{run.queue}'"
            args += (
                await decode_once(run._live, "caxton-input", data, self.input_type, what, strict),
            )
        detours = run._live.root.activity.detours = Detours(run._live, run._live.root)
        run._live.root.queue.reacting = True
        run._live.handler = self._function
        try:
            if self.blocking:
                result = await invoke(self._function, run.sync, *args)
            else:
                result = await self._function(run, *args)
        except Exception as error:
            detours.failed(error)
            raise
        if continuation := run._live.continuation:
            if result is not continuation:
                raise FinalFailure("the handler must return the result of run.continue_as_new")
            run._live.prepare(continuation)
            if self.input_type is None and continuation.input is not None:
                raise FinalFailure(f"{run.queue} takes no input, so it cannot continue with one")
            what = f"the next input of '{run.queue}'"
            return await run.client._pack(continuation.input, self.input_type, what)
        return await run.client._pack(
            result, self.output_type, f"the result of '{run.queue}'", sort=False
        )
