import { EffectUnknown, FinalFailure, OutcomeUnknown } from "../errors.js";

const LOST_RESPONSE =
  /timeout|AbortError|ETIMEDOUT|ECONNRESET|ECONNABORTED|EPIPE|UND_ERR_SOCKET|PREMATURE_CLOSE|ERR_HTTP2/i;
const NEVER_SENT = /ECONNREFUSED|ENOTFOUND|EAI_AGAIN/;

/**
 * Decides from an error's causes whether the other system may have acted. `repeated` means that an
 * earlier try is in doubt, and `cautious` that the effect has a way to resolve a doubt.
 */
export function leavesDoubt(error: unknown, repeated: boolean, cautious: boolean): boolean {
  const chain: NodeJS.ErrnoException[] = [];
  for (
    ;
    error instanceof Error && !(error instanceof FinalFailure) && chain.length < 20;
    error = error.cause
  ) {
    if (error instanceof EffectUnknown || error instanceof OutcomeUnknown) return true;
    chain.push(error);
  }
  const names = chain.flatMap((cause) => [cause.name, cause.constructor.name, cause.code]).join();
  if (LOST_RESPONSE.test(names)) return true;
  if (NEVER_SENT.test(names)) return repeated;
  return (
    names.includes("ConnectionError") ||
    chain.some((cause) => cause.message === "fetch failed" || (cautious && cause.syscall))
  );
}
