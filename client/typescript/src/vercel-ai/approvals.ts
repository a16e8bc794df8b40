// Asks a person about a tool call, and tells the model about a denial.
import { truncate } from "../failures.js";
import { attempt } from "../failure/responses.js";
import { writeJson } from "../json.js";
import type { Conversation } from "./conversation.js";
import type { Model } from "./options.js";
import { digest, pack } from "./values.js";

type Prompt = Parameters<Model["doGenerate"]>[0]["prompt"];

const QUESTION_BYTES_MAX = 16_000;
const DENIED = "The call was denied.";
const DENIAL = /^(?:ToolDenied: )?The call was denied\.(?: (.+))?$/s;

/** The error in the `tool-error` part of a call that was not approved. */
export class ToolDenied extends Error {
  override name = "ToolDenied";

  constructor(readonly reason: string) {
    super(reason ? `${DENIED} ${reason}` : DENIED);
  }
}

export async function approve(
  conversation: Conversation,
  name: string,
  tool: string,
  input: unknown,
  reason = "",
): Promise<void> {
  const options = conversation.options.approvalOptions || {};
  const call = { tool, args: pack(input) };
  const json = attempt(() => writeJson(input, false)) ?? JSON.stringify(call.args);
  const text = `Allow ${tool}(${json})? ${reason}`.trim();
  const shown = truncate(text, QUESTION_BYTES_MAX);
  const fits = Buffer.byteLength(JSON.stringify(call)) <= QUESTION_BYTES_MAX;
  const answer = await conversation.run.ask(
    conversation.key(`${name}.approve`),
    shown.length < text.length
      ? `${shown} [${text.length - shown.length} characters omitted]`
      : text,
    {
      ...options,
      default: options.default ?? (options.timeout === undefined ? undefined : "no"),
      choices: ["yes", "no"],
      permits: fits ? call : { tool, digest: digest(input) },
    },
  );
  if (answer.text.toLowerCase() !== "yes") throw new ToolDenied(answer.note);
}

/** Gives the provider a denial in the AI SDK's own form. A tool can only throw one as an error. */
export function markDenials(prompt: Prompt): Prompt {
  return prompt.map((message) => {
    if (message.role !== "tool") return message;
    const content = message.content.map((part) => {
      const match =
        part.type === "tool-result" &&
        part.output.type === "error-text" &&
        DENIAL.exec(part.output.value);
      return match
        ? { ...part, output: { type: "execution-denied" as const, reason: match[1] } }
        : part;
    });
    return { ...message, content };
  });
}
