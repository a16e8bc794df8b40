// Records tool calls and the decisions of approval policies. The AI SDK consults the policies one at
// a time, so questions are asked in `execute`, where they do not delay each other or other tools.
import type { ToolApprovalStatus } from "ai";
import { FinalFailure, RetryAfter } from "../errors.js";
import { isContainer } from "../json.js";
import { approve } from "./approvals.js";
import { enterTool } from "./callers.js";
import { modelErrors, recordCall } from "./calls.js";
import { Changes } from "./changes.js";
import { captured } from "./closures.js";
import type { Conversation } from "./conversation.js";
import { hasInspector } from "./inspector.js";
import { type CallOptions, checkCallOptions } from "./options.js";
import { reachOf } from "./reach.js";
import { fieldsOf } from "./snapshots.js";
import { isUnrecorded } from "./unrecorded.js";
import { digest, mapValues, pack, unpack } from "./values.js";

interface Call {
  toolName: string;
  toolCallId: string;
  input: unknown;
}

interface Decision {
  status: { type: string; reason?: string };
  /** What the person is asked about. A schema may generate other defaults in a replay. */
  input?: unknown;
}

type Hook<T> = (input: unknown, context: { toolCallId: string; abortSignal?: AbortSignal }) => T;

interface Tool {
  execute?: Hook<unknown>;
  needsApproval?: boolean | Hook<unknown>;
  metadata?: { caxton?: CallOptions };
}

export interface ToolSettings {
  tools?: Record<string, Tool>;
  toolApproval?:
    ((request: { toolCall: Call }) => unknown) | Record<string, ToolApprovalStatus | Hook<unknown>>;
}

export class Tools {
  readonly #names = new Set<string>();
  /** The tools of the recorded calls that this pass has yet to replay. */
  readonly #expected = new Map<string, string>();
  readonly #pending: (Call & { name: string; turn: number; question?: Decision })[] = [];

  constructor(
    private readonly conversation: Conversation,
    private readonly given: ToolSettings,
  ) {}

  settings(): ToolSettings {
    const { tools, toolApproval: policy } = this.given;
    this.conversation.variables.readers.add(policy);
    return {
      tools: tools && mapValues(tools, (tool, name) => this.#wrap(tool, name)),
      toolApproval:
        typeof policy === "function"
          ? (request) => this.#decide(request.toolCall, policy, request)
          : policy && mapValues(policy, (each, name) => each && this.#hook(name, each)),
    };
  }

  /** Identifies whom the tools act for, such as a customer that only their closures know. */
  owner(): string {
    const constants = Object.values(this.given.tools ?? {})
      .flatMap((tool) => [...captured(tool?.execute)])
      .filter(([path, { assigned }]) => !assigned && !path.endsWith(".length"))
      .flatMap(([, { value }]) =>
        isContainer(value) && !Array.isArray(value) ? [...fieldsOf(value)!.values()] : [value],
      )
      .filter((value) => value !== Object(value));
    return constants.length ? digest(constants, 8) : "";
  }

  expect(call: Call): void {
    const name = this.#nameOf(call, 0);
    if (this.conversation.entry(name)) this.#expected.set(name, call.toolName);
  }

  /** The model would be told that the call was invalid, and would make it again. */
  checkReplayed(): void {
    for (const tool of this.#expected.values())
      throw this.conversation.run.live.fail(
        new FinalFailure(
          `tool '${tool}' has a recorded call, but is now missing or rejects that input. Restore its name and schema, and resume the run`,
        ),
      );
  }

  #hook(toolName: string, policy: unknown): Hook<Promise<Decision["status"]>> {
    this.conversation.variables.readers.add(policy);
    return (input, context) =>
      this.#decide({ toolName, toolCallId: context.toolCallId, input }, policy, input, context);
  }

  #wrap(tool: Tool, toolName: string): Tool {
    if (!tool?.execute && !tool?.needsApproval) return tool;
    const { conversation } = this;
    const { needsApproval: needs } = tool;
    const isWatched = tool.execute && !isUnrecorded(tool) && !isUnrecorded(tool.execute);
    if (isWatched && !hasInspector())
      throw conversation.run.live.fail(
        new FinalFailure(
          `node:inspector is unavailable, so a replay could lose what tool '${toolName}' changes. If it changes none of the handler's data, wrap the tool in unrecorded()`,
        ),
      );
    const options = {
      ...conversation.options.toolOptions,
      ...checkCallOptions(tool.metadata?.caxton),
    };
    const statusOf = (needed: unknown) => (needed ? "user-approval" : undefined);
    const decide = this.#hook(
      toolName,
      typeof needs === "function"
        ? async (...args: Parameters<typeof needs>) =>
            statusOf(await Reflect.apply(needs, tool, args))
        : statusOf(needs),
    );
    const execute: Hook<unknown> = (input, context) =>
      conversation.within(async () => {
        const { name, question } = this.#take({ toolName, toolCallId: context.toolCallId, input });
        if (question) {
          const asked = unpack(question.input);
          if (digest(asked) !== digest(input)) input = asked;
          await approve(conversation, name, toolName, asked, question.status.reason);
        }
        // Binding shows the object of a method.
        const own = /^(?!async\s*\()[\w\s*]+\([^]*\bthis\b/.test(String(tool.execute))
          ? tool.execute!.bind(tool)
          : tool.execute;
        const all = Object.values(this.given.tools!).map((each) => each?.execute);
        const reach = reachOf(conversation, isWatched && own, all);
        const variables = conversation.variables.watch(name, toolName, reach.variables);
        const changes = new Changes(conversation, name, toolName, reach);
        return recordCall(
          conversation,
          "tool",
          name,
          options,
          (call, abortSignal) =>
            changes
              .record(call, async () => {
                enterTool(abortSignal, conversation.run, call);
                try {
                  let result = tool.execute!(input, { ...context, abortSignal });
                  if (Symbol.asyncIterator in Object(result)) {
                    const outputs = result as AsyncIterable<unknown>;
                    result = undefined;
                    for await (const output of outputs) result = output;
                  }
                  return await result;
                } catch (error) {
                  throw this.#unlessEndless(toolName, error);
                }
              })
              .finally(variables.record),
          (call) => changes.record(call, variables.record),
        ).finally(() => {
          changes.restore();
          variables.compare();
        });
      });
    const needsApproval: Hook<unknown> = async (...args) =>
      (await decide(...args)).type === "user-approval";
    // A tool may be an instance of a class.
    return Object.setPrototypeOf(
      { ...tool, execute: tool.execute && execute, needsApproval },
      tool,
    ) as Tool;
  }

  #unlessEndless(toolName: string, error: unknown): unknown {
    const { live } = this.conversation.run;
    // Nothing but the delivery of that failure has happened in this turn of the event loop.
    const { key, failure } = live.scope().delivering ?? {};
    if (!(failure && modelErrors.has(failure) && error instanceof RetryAfter && !error.charged))
      return error;
    return live.fail(
      new FinalFailure(
        `tool '${toolName}' threw RetryAfter, but every further try would meet the recorded failure of '${key}' again. Resume the run, and give that call more tries instead`,
      ),
    );
  }

  #decide(call: Call, policy: unknown, ...args: unknown[]): Promise<Decision["status"]> {
    const { conversation } = this;
    const { run, turn, options } = conversation;
    const name = this.#name(call);
    this.#expected.delete(name);
    const evaluate = async (): Promise<Decision> => {
      const given = (
        typeof policy === "function" ? await Reflect.apply(policy, undefined, args) : policy
      ) as ToolApprovalStatus;
      const status = typeof given === "object" ? given : { type: given ?? "not-applicable" };
      return status.type === "user-approval" ? { status, input: pack(call.input) } : { status };
    };
    return conversation.within(async () => {
      const none = { type: "not-applicable" };
      if (!conversation.entry(`${name}.policy`) && !conversation.entry(name))
        conversation.variables.check("an approval policy", policy);
      // A policy that new code has added or removed does not change what was decided.
      const decision =
        conversation.entry(`${name}.policy`) || (policy && !conversation.entry(name))
          ? await run.step(conversation.key(`${name}.policy`), evaluate)
          : { status: none };
      // Before the first model call, the caller's messages contain the person's answer.
      const asks =
        decision.status.type === "user-approval" &&
        turn > 0 &&
        options.approvalOptions !== false &&
        this.given.tools?.[call.toolName]?.execute;
      this.#pending.push({ ...call, name, turn, question: asks ? decision : undefined });
      return asks ? none : decision.status;
    });
  }

  /** Some providers give several calls the same id. */
  #name(call: Call): string {
    for (let count = 0; ; count++) {
      const name = this.#nameOf(call, count);
      if (this.#names.has(name)) continue;
      this.#names.add(name);
      return name;
    }
  }

  #nameOf({ toolName, toolCallId }: Call, count: number): string {
    return `${toolName}-${this.conversation.turn}.${digest([toolCallId, count], 5)}`;
  }

  #take({ toolName, toolCallId, input }: Call) {
    const { run, turn } = this.conversation;
    const index = this.#pending.findIndex(
      (each) =>
        each.turn === turn &&
        each.toolName === toolName &&
        each.toolCallId === toolCallId &&
        Object.is(each.input, input),
    );
    if (index >= 0) return this.#pending.splice(index, 1)[0]!;
    throw run.live.fail(
      new FinalFailure(
        `tool '${toolName}' was called without a check of its approval policy. Let the model call it directly`,
      ),
    );
  }
}
