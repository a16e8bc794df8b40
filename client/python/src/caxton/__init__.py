"""Durable functions and agents on Caxton."""

from caxton.app import App
from caxton.budgets import Budget
from caxton.charge import Charge
from caxton.client import Client
from caxton.documents import Document, DocumentBatch
from caxton.errors import (
    AlreadyExists,
    CaxtonError,
    ChildFailed,
    EffectFailed,
    EffectUnknown,
    FinalFailure,
    HandlerExit,
    InvalidArgument,
    InvalidSignal,
    LeaseLost,
    LimitReached,
    NotFound,
    OperationFailed,
    OutcomeUnknown,
    PayloadError,
    PermissionDenied,
    RetryAfter,
    RevisionMismatch,
    RunCancelled,
    RunFailed,
    SignalTimeout,
    StepFailed,
    TaskFinished,
    Unavailable,
    WaitCancelled,
)
from caxton.function import Function
from caxton.handle import Handle, HistoryEntry
from caxton.run.effects import EffectCall
from caxton.run.output import Output
from caxton.run.pending import Pending, SyncPending
from caxton.run.questions import Answer, Question
from caxton.run.run import Run, current_run
from caxton.run.sync import SyncRun
from caxton.tls import Tls
from caxton.worker import Worker

__all__ = [
    "AlreadyExists",
    "Answer",
    "App",
    "Budget",
    "CaxtonError",
    "Charge",
    "ChildFailed",
    "Client",
    "Document",
    "DocumentBatch",
    "EffectCall",
    "EffectFailed",
    "EffectUnknown",
    "FinalFailure",
    "Function",
    "Handle",
    "HandlerExit",
    "HistoryEntry",
    "InvalidArgument",
    "InvalidSignal",
    "LeaseLost",
    "LimitReached",
    "NotFound",
    "OperationFailed",
    "OutcomeUnknown",
    "Output",
    "PayloadError",
    "Pending",
    "PermissionDenied",
    "Question",
    "RetryAfter",
    "RevisionMismatch",
    "Run",
    "RunCancelled",
    "RunFailed",
    "SignalTimeout",
    "StepFailed",
    "SyncPending",
    "SyncRun",
    "TaskFinished",
    "Tls",
    "Unavailable",
    "WaitCancelled",
    "Worker",
    "current_run",
]
