import { encode } from "../codec.js";
import { checkOptions } from "../options.js";
import { type Init, pb } from "../protocol/index.js";
import { type Duration, millis } from "../time.js";
import { checkPlain } from "../transport/envelopes.js";

export interface QuestionOptions {
  /** Without choices, the answer is any text. */
  choices?: readonly string[];
  to?: string;
  /** Only these identities can answer. They also need the approver role. */
  approvers?: readonly string[];
  /** The call that an answer permits. If this value changes, the run asks again. */
  permits?: unknown;
  timeout?: Duration;
  /** The answer if no one responds in time. */
  default?: string;
  remindEvery?: Duration;
  escalateAfter?: Duration;
  escalateTo?: string;
  noticeQueue?: string;
}

/** If `expired` is true, no one answered in time and `text` is the default. */
export interface Answer {
  text: string;
  by: string;
  note: string;
  expired: boolean;
}

/** A question that a run has asked. `permits` is the JSON of the call to be approved. */
export interface Question {
  id: string;
  key: string;
  text: string;
  choices: string[];
  to: string;
  permits: string;
}

export function newQuestion(text: string, options: QuestionOptions): Init<pb.NewQuestion> {
  checkOptions(options, [
    "choices",
    "to",
    "approvers",
    "permits",
    "timeout",
    "default",
    "remindEvery",
    "escalateAfter",
    "escalateTo",
    "noticeQueue",
  ]);
  const { choices = [], to, approvers, timeout, escalateTo, noticeQueue } = options;
  if (typeof choices === "string") throw new TypeError("choices must be an array of strings");
  if (approvers !== undefined && !(Array.isArray(approvers) && approvers.length))
    throw new TypeError("approvers must be an array of at least one identity");
  checkPlain(text, "the question");
  return {
    text,
    choices,
    to,
    approvers,
    escalateTo,
    noticeQueue,
    permits: encode(options.permits ?? undefined, "permits").toString(),
    // The cluster reads 0 as no deadline, and its shortest deadline is a second.
    withinMillis: timeout === undefined ? 0 : Math.max(1000, millis(timeout)),
    defaultAnswer: options.default,
    remindEveryMillis: millis(options.remindEvery),
    escalateAfterMillis: millis(options.escalateAfter),
  };
}

/** If this is false, the cluster decides whether the recorded answer still holds. */
export function sameTerms(recorded: pb.NewQuestion, asked: Init<pb.NewQuestion> = {}): boolean {
  if (!asked.approvers?.length) return recorded.permits === (asked.permits ?? "");
  return Object.entries(asked).every(
    ([name, value]) =>
      JSON.stringify(value ?? "") === JSON.stringify(recorded[name as keyof pb.NewQuestion]),
  );
}

export function readAnswer({ question }: pb.RecordedEffect): Answer {
  return {
    text: question.answer,
    by: question.answeredBy,
    note: question.note,
    expired: question.state === pb.QuestionState.EXPIRED,
  };
}
