// Replaces the random ids of approval requests with ones that are the same in each pass.
import { TransformStream } from "node:stream/web";
import type { StepResult, ToolSet } from "ai";
import type { Settings } from "./settings.js";
import { digest } from "./values.js";

interface Part {
  type: string;
  approvalId?: string;
  signature?: string;
  toolCall?: { providerExecuted?: boolean };
}

type Step = Partial<StepResult<ToolSet>>;

export class ApprovalIds {
  readonly #ids = new Map<string | undefined, string>();

  constructor(private readonly seed: () => string) {}

  readonly transform = () =>
    new TransformStream<Part, Part>({ transform: (part, out) => out.enqueue(this.#rename(part)) });

  /** Without a stream, this callback is the first to see a request. */
  callbacks(settings: Settings) {
    const given = (settings.onStepEnd ?? settings.onStepFinish) as (step: Step) => unknown;
    return {
      onStepEnd: (step: Step) => {
        for (const { content } of [step, ...(step.response?.messages ?? [])])
          if (Array.isArray(content)) for (const part of content) this.#rename(part);
        return given?.(step);
      },
    };
  }

  #rename(part: Part): Part {
    const { type, approvalId, signature, toolCall } = part;
    // A provider's own ids are recorded with its response.
    const isLocal = type === "tool-approval-request" && toolCall && !toolCall.providerExecuted;
    if (isLocal && !signature && !this.#ids.has(approvalId)) {
      const id = digest([this.seed(), this.#ids.size]);
      this.#ids.set(approvalId, id).set(id, id);
    }
    if (this.#ids.has(approvalId)) part.approvalId = this.#ids.get(approvalId);
    return part;
  }
}
