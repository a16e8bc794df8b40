// Records each model call, streams its text and charges its usage.
import { ReadableStream } from "node:stream/web";
import { gateway, generateId, type LanguageModel, wrapLanguageModel } from "ai";
import { type Charge, Estimate } from "../charge.js";
import { parse } from "../codec.js";
import type { EffectCall } from "../engine/effect-call.js";
import { TRIES_DEFAULT } from "../engine/tries.js";
import { FinalFailure } from "../errors.js";
import { isTransient, streamErrors } from "../failure/index.js";
import { get } from "../failure/responses.js";
import { describe, warn } from "../failures.js";
import { markDenials } from "./approvals.js";
import { ModelAborted, recordCall } from "./calls.js";
import type { Conversation } from "./conversation.js";
import type { DurableOptions, Generated, MeteredResponse, Model } from "./options.js";
import type { Tools } from "./tools.js";
import { load, store } from "./values.js";

let warnedOfUsage = false;

type Params = Parameters<Model["doStream"]>[0];
type Streamed = Awaited<ReturnType<Model["doStream"]>>;
type Part = Streamed["stream"] extends ReadableStream<infer T> ? T : never;
type Reply = Partial<Generated> & { parts?: Part[]; aborted?: { reason: unknown } };

const TOKEN_UNITS = ["tokens", "input_tokens", "output_tokens"];
const CUT_OFF = /stream ended without a finish reason/;
const PROSE = /^(text-|reasoning-|stream-start|source)/;

export interface ModelSettings {
  maxRetries?: number;
  streamRetries?: number;
  runtimeContext?: unknown;
  include?: { requestBody?: boolean; responseBody?: boolean };
}

export function resolve(model: LanguageModel): Model {
  const provider = globalThis.AI_SDK_DEFAULT_PROVIDER ?? gateway;
  return wrapLanguageModel({
    model: typeof model === "string" ? provider.languageModel(model) : model,
    middleware: [],
  });
}

export function durableModel(
  conversation: Conversation,
  tools: Tools,
  model: Model,
  settings: ModelSettings,
): Model {
  const { run, options, outlet } = conversation;
  const { maxRetries = TRIES_DEFAULT - 1, streamRetries = 0, runtimeContext, include } = settings;
  const { modelId } = model;
  const record = async (params: Params, streams: boolean): Promise<Reply> => {
    tools.checkReplayed();
    const says = streams && options.says;
    const { charges: given = [], modelOptions } = options;
    const charges = [
      ...(typeof given === "function" ? given({ run, modelId, runtimeContext }) : given),
      ...(modelOptions?.charges ?? []),
    ];
    for (const unit of run.grant.cappedUnits) {
      const measured = TOKEN_UNITS.includes(unit) || Object.hasOwn(options.units ?? {}, unit);
      if (measured && charges.every((own) => own.unit !== unit)) charges.push(new Estimate(unit));
    }
    let retriesStream = false;
    const effect = {
      backoff: 1000,
      retryIf: (error: unknown) =>
        retriesStream ||
        CUT_OFF.test(String(get(error, "message"))) ||
        get(error, "isRetryable") === true ||
        isTransient(error),
      tries: Math.max(maxRetries, streamRetries) + 1,
      ...modelOptions,
      charges,
      says,
    };
    const name = `model-${++conversation.turn}`;
    const reply = await recordCall(
      conversation,
      "model",
      name,
      effect,
      async (call, abortSignal) => {
        const request = { ...params, prompt: markDenials(params.prompt), abortSignal };
        retriesStream = false;
        const streamed = streams && (await model.doStream(request));
        retriesStream = streams && call.number <= streamRetries;
        const parts: Part[] = [];
        const keepText = async (error: unknown) => {
          if (parts.some(({ type }) => type !== "stream-start" && type !== "raw"))
            streamErrors.add(Object(error) as object);
          const end = parts.findLastIndex((part) => part.type === "text-delta" && part.delta) + 1;
          if (end && conversation.signal?.aborted && outlet.attached) {
            const stored = await store(
              run,
              parts.slice(0, end).filter(({ type }) => PROSE.test(type)),
            );
            await run.note(`partial-${call.number}`, stored);
          }
          throw error;
        };
        const reply: Reply = streamed
          ? await collect(streamed, parts, (text) => says && run.say(text)).catch(keepText)
          : await model.doGenerate(request);

        const { usage, providerMetadata } =
          reply.parts?.find((part) => part.type === "finish") ?? reply;
        if (usage) report(call, charges, options.units, { usage, providerMetadata, modelId });
        // Other providers may never send a finish reason.
        if (streamed && /^(openai|azure|anthropic)\./.test(model.provider) && isCutOff(parts))
          await keepText(
            new Error(
              "the model's stream ended without a finish reason. If your server never sends one, give its provider another name",
            ),
          );
        return trimmed(reply, include);
      },
    ).catch((error: unknown) => {
      if (!(error instanceof ModelAborted)) throw error;
      const partial = conversation.entry(name, `partial-${conversation.entry(name)?.tries}`);
      if (partial && outlet.attached) {
        const parts = load(run, parse(partial.result, partial.key));
        return { parts, response: {}, aborted: { reason: error.cause } };
      }
      conversation.controller.abort(error.cause);
      throw error.cause;
    });
    if (conversation.entry(name)?.settled.startsWith("done") && !get(reply, "response.timestamp"))
      return fromNote(reply);
    if (streams === Boolean(get(reply, "parts"))) {
      const { parts, content = [] } = reply as Reply;
      for (const part of parts ?? content) if (part.type === "tool-call") tools.expect(part);
      return reply as Reply;
    }
    throw run.live.fail(
      new FinalFailure(
        `'${conversation.key(name)}' was recorded ${streams ? "without" : "with"} streaming. Put the change behind run.version`,
      ),
    );
  };
  return wrapLanguageModel({
    model,
    middleware: {
      wrapGenerate: ({ params }) =>
        conversation.within(() => record(params, false)) as Promise<Generated>,
      async wrapStream({ params }) {
        let reply;
        try {
          reply = await conversation.within(() => record(params, true));
        } catch (error) {
          if (!conversation.exit || outlet.attached) throw error;
          // `streamObject` would hide a thrown error from its reader.
          return { stream: new ReadableStream<Part>({ start: (out) => out.error(error) }) };
        }
        const { parts, aborted, ...rest } = reply;
        for (const part of parts!)
          if (part.type === "text-delta") outlet.unread += part.delta.length;
        outlet.aborted = aborted;
        // This stream stays open until the outlet aborts it.
        if (aborted)
          return {
            stream: new ReadableStream<Part>({
              start: (out) => parts!.forEach((part) => out.enqueue(part)),
            }),
          };
        const { id, timestamp } = rest.response!;
        // The provider's own metadata follows, and takes precedence.
        const all = parts!.toSpliced(Number(parts![0]?.type === "stream-start"), 0, {
          type: "response-metadata",
          id,
          timestamp,
        });
        return { ...rest, stream: ReadableStream.from(all) };
      },
    },
  });
}

/** The AI SDK gets a stream only after it is recorded, because it acts on what it reads. */
async function collect(
  { stream, ...rest }: Streamed,
  parts: Part[],
  say: (text: string) => unknown,
): Promise<Reply> {
  for await (const part of stream) {
    if (part.type === "error") throw part.error;
    if (part.type === "text-delta") say(part.delta);
    parts.push(part);
  }
  return { ...rest, parts };
}

function isCutOff(parts: Part[]): boolean {
  const end = parts.find((part) => part.type === "finish");
  if (!end) return true;
  const { unified, raw } = end.finishReason;
  return (
    !raw && (unified === "interrupted" || (unified === "other" && !end.usage.outputTokens.total))
  );
}

/** Omits the prompt and credentials, and fixes the values that the AI SDK would make up in each pass. */
function trimmed({ request, response, ...rest }: Reply, include: ModelSettings["include"]): Reply {
  const headers = response?.headers && { ...response.headers };
  delete headers?.["set-cookie"];
  return {
    ...rest,
    request: include?.requestBody ? { body: request?.body } : {},
    response: {
      ...response,
      id: response?.id ?? generateId(),
      timestamp: response?.timestamp ?? new Date(),
      headers,
      body: include?.responseBody ? response?.body : undefined,
    },
  };
}

/** An operator who settles a model call types the text of its reply. */
function fromNote(note: unknown = ""): Reply {
  const text = typeof note === "string" ? note : JSON.stringify(note);
  const id = "settled";
  const end = {
    finishReason: { unified: "stop", raw: undefined } as const,
    usage: { inputTokens: {}, outputTokens: {} } as Generated["usage"],
  };
  return {
    ...end,
    warnings: [],
    response: { id, timestamp: new Date(0) },
    content: [{ type: "text", text }],
    parts: [
      { type: "text-start", id },
      { type: "text-delta", id, delta: text },
      { type: "text-end", id },
      { type: "finish", ...end },
    ],
  };
}

function report(
  call: EffectCall,
  charges: Charge[],
  units: DurableOptions["units"],
  response: MeteredResponse,
): void {
  for (const charge of charges) {
    try {
      const input = response.usage.inputTokens.total ?? 0;
      const output = response.usage.outputTokens.total ?? 0;
      const tokens = { tokens: input + output, input_tokens: input, output_tokens: output };
      if (!tokens.tokens) {
        if (!warnedOfUsage && charges.some((each) => each instanceof Estimate)) {
          warnedOfUsage = true;
          warn(
            "a model reported no usage, so a spending cap counts only its estimate. Make the model report usage, or give its calls a charge of your own",
          );
        }
        return;
      }
      const amount =
        units?.[charge.unit]?.(response) ?? (get(tokens, charge.unit) as number | undefined);
      if (amount !== undefined) call.spent({ ...charge, amount: Math.ceil(amount) });
    } catch (error) {
      // Failing the call would discard a response that has been paid for.
      warn(`cannot compute '${charge.unit}', so its reservation is charged: ${describe(error)}`);
    }
  }
}
