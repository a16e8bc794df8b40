import { TransformStream } from "node:stream/web";
import type { TextStreamPart, ToolSet } from "ai";
import { HandlerExit } from "../errors.js";

type Part = TextStreamPart<ToolSet>;

/** Controls how the stream that the handler reads is cut short. */
export class Outlet {
  /** Only text streams use the transform. */
  attached = false;
  /** The characters that the AI SDK has received and would drop in an abort. */
  unread = 0;
  aborted?: { reason: unknown };

  constructor(
    private readonly controller: AbortController,
    private readonly onToolError: () => void,
  ) {}

  readonly transform = () => {
    this.attached = true;
    return new TransformStream<Part, Part>({
      transform: (part, out) => {
        // The AI SDK ends an aborted stream normally, and the handler would act on half a text.
        const reason: unknown = this.controller.signal.reason;
        if (reason instanceof HandlerExit) throw reason;
        if (part.type === "tool-error") this.onToolError();
        out.enqueue(part);
        if (part.type === "text-delta") this.unread -= part.text.length;
        if (this.aborted && this.unread <= 0) this.controller.abort(this.aborted.reason);
      },
    });
  };
}
