// Reports how one grant of a task ended.
import type { Invocation } from "../engine/invocation.js";
import { allUnread } from "../engine/unread.js";
import {
  FinalFailure,
  InvalidArgument,
  LeaseLost,
  OperationFailed,
  QuotaExceeded,
  RetryAfter,
  TaskFinished,
  UnreadablePayload,
} from "../errors.js";
import { failedEntries } from "../failure/failed-entries.js";
import { asError, describe, truncate, warn } from "../failures.js";
import type { Init, pb } from "../protocol/index.js";
import type { AgentCalls } from "./agent-calls.js";

const TRACEBACK_BYTES_MAX = 4096;

export async function complete(
  lease: AgentCalls,
  grant: pb.Grant,
  result: Buffer,
  commit?: Init<pb.CommitRequest>,
  continuation?: pb.Continuation,
): Promise<void> {
  const completion = { result, continuation, taskId: grant.taskId, fence: grant.fence };
  try {
    if (commit) await lease.call("Commit", { ...commit, completions: [completion] });
    else await lease.retry(() => lease.completions.add(completion));
  } catch (error) {
    if (error instanceof LeaseLost || error instanceof TaskFinished) return;
    const rejected = error instanceof InvalidArgument;
    await fail(
      lease,
      grant,
      rejected ? new FinalFailure(`the result was rejected: ${error.message}`) : asError(error),
    );
  }
}

export async function release(
  lease: AgentCalls,
  { taskId, fence }: pb.Grant,
  delay = 0,
  undecryptable?: true,
): Promise<void> {
  // The cluster never takes a release with a delay for a suspension.
  const delayMillis = Math.max(1, delay);
  await lease.retry(() => lease.releases.add({ taskId, fence, delayMillis, undecryptable }));
}

export async function fail(
  lease: AgentCalls,
  grant: pb.Grant,
  error: Error,
  live?: Invocation,
): Promise<void> {
  if (error instanceof QuotaExceeded) error = error.asRetry();
  if (error instanceof UnreadablePayload) {
    warn(`run ${grant.taskId} is left to another worker: ${error.message}`);
    return release(lease, grant, error.delay, lease.olderCluster ? undefined : true);
  }
  const retry = error instanceof RetryAfter ? error : undefined;
  if (retry?.charged === false) return release(lease, grant, retry.delay);
  const traceback = (error instanceof OperationFailed && error.traceback) || String(error.stack);
  const failure = {
    taskId: grant.taskId,
    fence: grant.fence,
    delayMillis: retry && Math.max(1, retry.delay),
    message: describe(error),
    traceback: lease.olderCluster ? undefined : truncate(traceback, TRACEBACK_BYTES_MAX),
    entries: lease.olderCluster
      ? undefined
      : failedEntries(error, live?.failuresRead, live && allUnread(live)),
    final: (error as unknown) instanceof FinalFailure,
  };
  await lease.retry(() => lease.failures.add(failure));
  warn(`an attempt of ${grant.queue} (run ${grant.taskId}) failed:`, error);
}
