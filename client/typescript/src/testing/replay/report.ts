import { CheckFailed } from "../check.js";

/** One difference between new code and a recorded run. */
export interface Difference {
  kind:
    | "ADDED"
    | "REMOVED"
    | "RENAMED"
    | "CHANGED_KIND"
    | "CHANGED_APPROVAL"
    | "RETRIED"
    | "UNDECODABLE"
    | "FAILED"
    | "DIFFERENT_RESULT";
  /** Empty if it concerns the whole run. */
  key: string;
  message: string;
}

export interface ReplayReport {
  taskId: string;
  /** Later ones can be consequences of earlier ones. */
  differences: Difference[];
  /** The recorded keys that the replay could not get to. */
  uncheckedKeys: string[];
}

export class ReplayFailed extends CheckFailed {
  override name = "ReplayFailed";

  constructor(readonly report: ReplayReport) {
    const {
      taskId,
      differences,
      uncheckedKeys: [unchecked],
    } = report;
    const lines = differences.map(
      ({ kind, key, message }) => `\n  ${kind}${key && ` '${key}'`}: ${message}`,
    );
    if (unchecked) lines.push(`\nThe replay stopped before '${unchecked}'.`);
    super(`The code differs from run ${taskId}.${lines.join("")}`);
  }
}
