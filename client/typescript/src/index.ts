/// <reference types="node" preserve="true" />
export {
  App,
  type AppOptions,
  type Handler,
  type HandlerOptions,
  type RemoteOptions,
} from "./app.js";
export type { Cap, CapUsage } from "./caps.js";
export { CAPS_ONLY, type Charge } from "./charge.js";
export { Client, type ClientOptions } from "./client.js";
export type { Schema } from "./codec.js";
export { currentRunId } from "./current-run.js";
export { DocumentBatch } from "./document-batch.js";
export type { Documents, ScanOptions, StoredDocument, WriteOptions } from "./documents.js";
export { AesGcmCodec, type PayloadCodec } from "./encryption.js";
export type { EffectCall, StepCall } from "./engine/effect-call.js";
export type { EffectOptions } from "./engine/effects.js";
export type { StepOptions } from "./engine/tries.js";
export * from "./errors.js";
export { isTransient } from "./failure/index.js";
export type { DurableFunction, TaskOptions } from "./function.js";
export { Handle, type HistoryEntry } from "./handle.js";
export { KeyedAgent } from "./keyed/agent.js";
export type { KeyedAgentOptions, MethodHandler, MethodOptions } from "./keyed/agent.js";
export type { KeyedMethod } from "./keyed/method.js";
export type { State } from "./keyed/state.js";
export type { Output } from "./run/output.js";
export type { Pending } from "./run/pending.js";
export type { SignalOptions } from "./run/plans.js";
export type { Answer, Question, QuestionOptions } from "./run/questions.js";
export type { Run } from "./run/run.js";
export type { ChangedRuns, ErasedRuns, RepairedEntry, ResumeOptions, Runs } from "./runs.js";
export type { RunFilter, RunSummary } from "./run-search.js";
export type { Schedule, ScheduleOptions, Schedules } from "./schedules.js";
export type { Duration } from "./time.js";
export type { Tls } from "./tls.js";
export type { Worker, WorkerOptions } from "./worker.js";
export { LongDecimal } from "./long-decimal.js";
