import type { wrapLanguageModel } from "ai";
import { type Charge, chargeMessage } from "../charge.js";
import type { EffectOptions } from "../engine/effects.js";
import { Tries } from "../engine/tries.js";
import { checkOptions } from "../options.js";
import { newQuestion, type QuestionOptions } from "../run/questions.js";
import type { Run } from "../run/run.js";

const CALL_OPTIONS = ["tries", "backoff", "timeout", "retryIf", "holdFor", "charges"] as const;

export type Model = ReturnType<typeof wrapLanguageModel>;
export type Generated = Awaited<ReturnType<Model["doGenerate"]>>;
export type CallOptions = Pick<EffectOptions, (typeof CALL_OPTIONS)[number]>;
export type MeteredResponse = Pick<Generated, "usage" | "providerMetadata"> & { modelId: string };

export interface DurableOptions {
  /** Begins the keys in the run's history. The default is "agent". */
  name?: string;
  /** What each try of a model call reserves. */
  charges?:
    | readonly Charge[]
    | ((call: { run: Run; modelId: string; runtimeContext: unknown }) => readonly Charge[]);
  /** Computes the usage in units other than tokens. */
  units?: Record<string, (response: MeteredResponse) => number>;
  modelOptions?: CallOptions;
  /** A tool overrides these with `metadata: { caxton: { ... } }`. */
  toolOptions?: CallOptions;
  /** With `false`, approval requests are returned to the caller. */
  approvalOptions?: Omit<QuestionOptions, "choices" | "permits"> | false;
  /** Whether streamed text goes to the run's output. The default is true, except inside a tool. */
  says?: boolean;
}

export function checkCallOptions(options: CallOptions = {}): CallOptions {
  checkOptions(options, [...CALL_OPTIONS]);
  new Tries(() => undefined, options, 0);
  options.charges?.forEach(chargeMessage);
  return options;
}

export function checkDurableOptions(options: DurableOptions): void {
  checkOptions(options, [
    "name",
    "charges",
    "units",
    "modelOptions",
    "toolOptions",
    "approvalOptions",
    "says",
  ]);
  const { name, charges = [], units = {}, approvalOptions: approval } = options;
  checkCallOptions(options.modelOptions);
  checkCallOptions(options.toolOptions);
  if (name !== undefined && !(typeof name === "string" && name))
    throw new TypeError("name must be a string that is not empty");
  if (Array.isArray(charges)) charges.forEach(chargeMessage);
  else if (typeof charges !== "function")
    throw new TypeError("charges must be an array or a function");
  if (Object.values(units).some((unit) => typeof unit !== "function"))
    throw new TypeError("each of the units must be a function of the response");
  if (!approval) return;
  newQuestion("", approval);
  if ("choices" in approval || "permits" in approval)
    throw new TypeError(
      "approvalOptions cannot set choices or permits, which come from the tool call",
    );
}
