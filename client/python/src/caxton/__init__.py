"""Durable functions and agents on Caxton."""

from caxton._agent_context.lifetime import unrecorded
from caxton._engine.effect_call import EffectCall
from caxton._failures import is_transient
from caxton.app import App
from caxton.budgets import Budget
from caxton.caps import Cap, CapUsage
from caxton.charge import CAPS_ONLY, Charge
from caxton.client import Client
from caxton.documents import Document, DocumentBatch
from caxton.encryption import AesGcmCodec, PayloadCodec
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
    QuotaExceeded,
    RetryAfter,
    RevisionMismatch,
    RunCancelled,
    RunFailed,
    SignalTimeout,
    StepFailed,
    TaskFinished,
    Unauthenticated,
    Unavailable,
    UnreadablePayload,
    WaitCancelled,
)
from caxton.function import Function
from caxton.handle import Handle, HistoryEntry
from caxton.keyed.agent import KeyedAgent
from caxton.keyed.method import KeyedMethod
from caxton.keyed.state import State
from caxton.log_filter import RunIdFilter
from caxton.messages.mailbox import Mailbox
from caxton.messages.message import Message
from caxton.run.output import Output
from caxton.run.pending import Pending, SyncPending
from caxton.run.questions import Answer, Question
from caxton.run.run import Run, current_run
from caxton.run.sync import SyncRun
from caxton.run_search import RunSummary
from caxton.runs import ChangedRuns, ErasedRuns, RepairedEntry, Runs
from caxton.schedules import Schedule
from caxton.stateful.agent import StatefulAgent
from caxton.stateful.replica import ApplyFailed
from caxton.stateful.turn import Turn
from caxton.tls import Tls
from caxton.worker import Worker

__all__ = [
    "CAPS_ONLY",
    "AesGcmCodec",
    "AlreadyExists",
    "Answer",
    "App",
    "ApplyFailed",
    "Budget",
    "Cap",
    "CapUsage",
    "CaxtonError",
    "ChangedRuns",
    "Charge",
    "ChildFailed",
    "Client",
    "Document",
    "DocumentBatch",
    "EffectCall",
    "EffectFailed",
    "EffectUnknown",
    "ErasedRuns",
    "FinalFailure",
    "Function",
    "Handle",
    "HandlerExit",
    "HistoryEntry",
    "InvalidArgument",
    "InvalidSignal",
    "KeyedAgent",
    "KeyedMethod",
    "LeaseLost",
    "LimitReached",
    "Mailbox",
    "Message",
    "NotFound",
    "OperationFailed",
    "OutcomeUnknown",
    "Output",
    "PayloadCodec",
    "PayloadError",
    "Pending",
    "PermissionDenied",
    "Question",
    "QuotaExceeded",
    "RepairedEntry",
    "RetryAfter",
    "RevisionMismatch",
    "Run",
    "RunCancelled",
    "RunFailed",
    "RunIdFilter",
    "RunSummary",
    "Runs",
    "Schedule",
    "SignalTimeout",
    "State",
    "StatefulAgent",
    "StepFailed",
    "SyncPending",
    "SyncRun",
    "TaskFinished",
    "Tls",
    "Turn",
    "Unauthenticated",
    "Unavailable",
    "UnreadablePayload",
    "WaitCancelled",
    "Worker",
    "current_run",
    "is_transient",
    "unrecorded",
]
