// Replaces the settings of one call with ones that record its work.
import type { LanguageModel, TelemetryOptions } from "ai";
import { FinalFailure } from "../errors.js";
import { attempt } from "../failure/responses.js";
import { checkInteger } from "../options.js";
import type { Conversation } from "./conversation.js";
import { type Choice, type Condition, Decisions } from "./decisions.js";
import { withoutGuard } from "./guard.js";
import { durableModel, type ModelSettings, resolve } from "./models.js";
import { namesIn } from "./moves.js";
import { Tools, type ToolSettings } from "./tools.js";
import { digest, pack, mapValues } from "./values.js";

interface Step extends Choice {
  toolsContext?: unknown;
  model?: LanguageModel;
  runtimeContext?: unknown;
}

export interface Settings extends ModelSettings, ToolSettings, Record<string, unknown> {
  model: LanguageModel;
  abortSignal?: AbortSignal;
  telemetry?: TelemetryOptions;
  experimental_telemetry?: TelemetryOptions;
  experimental_include?: ModelSettings["include"];
  stopWhen?: Condition | Condition[];
  prepareStep?: (step: Step) => Step | undefined | Promise<Step | undefined>;
}

const UNSUPPORTED = {
  timeout: "Set timeout in modelOptions or toolOptions, or pass an abortSignal",
  experimental_steering: "Add messages in prepareStep, for example from run.signal",
  experimental_toolCallers: "Let the model call the tools directly",
};

export function checkSupported({ run }: Conversation, settings: Settings): void {
  for (const [name, advice] of Object.entries(UNSUPPORTED))
    if (settings[name] !== undefined)
      throw run.live.fail(
        new FinalFailure(`the AI SDK's option '${name}' cannot be replayed. ${advice}`),
      );
}

/** Keeps callbacks from seeing random approval ids, and the errors that unwind a waiting handler. */
export function muted(conversation: Conversation, settings: Settings): Settings {
  const all: Settings = { ...settings, ...conversation.approvalIds.callbacks(settings) };
  const watchesSteps = Boolean(settings.onStepEnd ?? settings.onStepFinish);
  return mapValues(all, (value, name) =>
    typeof value === "function" && /^(experimental_)?on[A-Z]/.test(name)
      ? (...args: unknown[]): unknown => {
          if (conversation.exit) return undefined;
          if (name !== "onStepEnd" || watchesSteps) conversation.outages.reveal();
          return Reflect.apply(value, undefined, args);
        }
      : value,
  ) as Settings;
}

export function recorded(conversation: Conversation, settings: Settings): Settings {
  checkSupported(conversation, settings);
  const { prepareStep, stopWhen, maxRetries, include = settings.experimental_include } = settings;
  checkInteger("maxRetries", maxRetries ?? 0, 0);
  const model = resolve(settings.model);
  const tools = new Tools(conversation, settings);
  const toolSettings = tools.settings();
  for (const each of [stopWhen, prepareStep].flat()) conversation.variables.readers.add(each);
  const decisions = new Decisions(conversation);
  conversation.contexts = [settings.runtimeContext, settings.toolsContext];
  const given = [
    settings.prompt ?? settings.messages,
    settings.instructions ?? settings.system,
    attempt(() => [...conversation.contexts, settings.options].map(namesIn)),
  ];
  const request = {
    prompt: digest(settings.prompt ?? settings.messages),
    owner: tools.owner(),
    setup: digest([
      model.modelId,
      settings.instructions ?? settings.system,
      Object.keys(settings.tools ?? {}),
      // A context may hold a client with circular references.
      attempt(() => digest([settings.runtimeContext, settings.toolsContext, settings.options])),
    ]),
  };
  conversation.start(
    request,
    given.map((each) => attempt(() => JSON.stringify(pack(each)))).join(),
  );
  const returnsApprovals = Object.values(settings.tools ?? {}).some(
    (tool) =>
      (settings.toolApproval ?? tool?.needsApproval) &&
      (conversation.options.approvalOptions === false || !tool?.execute),
  );
  // The signature covers a random id, which no public option sets.
  if (returnsApprovals && settings.experimental_toolApprovalSecret !== undefined)
    throw conversation.run.live.fail(
      new FinalFailure(
        "signed approval requests cannot be replayed. Remove experimental_toolApprovalSecret, and let the run ask for approvals or keep the messages on the server",
      ),
    );
  const wrap = (step: Step) =>
    durableModel(conversation, tools, resolve(step.model ?? model), {
      maxRetries,
      streamRetries: settings.streamRetries,
      include,
      runtimeContext: step.runtimeContext,
    });
  return {
    ...settings,
    ...toolSettings,
    model: wrap(settings),
    // The effect has the tries, so that its pauses are durable.
    maxRetries: 0,
    telemetry: withoutGuard(settings.telemetry ?? settings.experimental_telemetry),
    stopWhen: stopWhen && ((state) => decisions.stop([stopWhen].flat(), state)),
    prepareStep:
      prepareStep &&
      (async (step) => {
        conversation.outages.reveal();
        const prepared = await decisions.prepare(prepareStep, { ...step, model });
        const runtimeContext = prepared?.runtimeContext ?? step.runtimeContext;
        conversation.contexts = [runtimeContext, prepared?.toolsContext ?? step.toolsContext];
        const chosen = wrap({ model: prepared?.model, runtimeContext });
        return {
          ...prepared,
          ...(await decisions.choose(prepared ?? {}, chosen.modelId)),
          model: chosen,
        };
      }),
  };
}
