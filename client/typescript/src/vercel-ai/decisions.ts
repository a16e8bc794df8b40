// Records what `stopWhen` and `prepareStep` decide. They run again in a replay, but may read the
// clock or variables that a skipped tool had set.
import { FinalFailure, HandlerExit } from "../errors.js";
import { pb } from "../protocol/index.js";
import type { Conversation } from "./conversation.js";
import { digest, pack, unpack } from "./values.js";

export type Condition = (state: unknown) => unknown;

export interface Choice {
  activeTools?: string[];
  toolChoice?: unknown;
}

export class Decisions {
  #diverged = false;
  /** The model differed before any tool was skipped, as it does after an edit. */
  #edited = false;

  constructor(private readonly conversation: Conversation) {}

  stop(conditions: Condition[], state: unknown): Promise<boolean> {
    const { conversation } = this;
    const name = `stop-${conversation.turn}`;
    return conversation.within(async () => {
      if (!conversation.entry(name))
        for (const each of conditions) conversation.variables.check("stopWhen", each);
      let stops = false;
      try {
        stops = (
          await Promise.all(
            conditions.map((each) => conversation.outages.revealTo(() => each(state))),
          )
        ).some(Boolean);
      } catch (error) {
        if (error instanceof HandlerExit || !conversation.entry(name)) throw error;
      }
      return conversation.run.step(conversation.key(name), () => stops);
    });
  }

  async prepare<T extends { toolsContext?: unknown }>(
    prepareStep: (step: T) => T | undefined | Promise<T | undefined>,
    step: T,
  ): Promise<T | undefined> {
    const { conversation } = this;
    const check = () => conversation.variables.check("prepareStep", prepareStep);
    return conversation.within(async () => {
      if (this.#nextCallIsNew()) check();
      try {
        const prepared = await prepareStep(step);
        // The tools of a recorded model call may still have to run.
        if (prepared?.toolsContext) check();
        return prepared;
      } catch (error) {
        check();
        throw error;
      }
    });
  }

  #nextCallIsNew(): boolean {
    const call = this.conversation.entry(`model-${this.conversation.turn + 1}`);
    return !call?.result.length && call?.state !== pb.EffectState.FAILED;
  }

  choose({ activeTools, toolChoice }: Choice, modelId: string): Promise<Choice> {
    const { conversation } = this;
    const { run, turn } = conversation;
    const now = {
      choice: pack({ activeTools, toolChoice }),
      tools: digest([activeTools?.toSorted(), toolChoice]),
      modelId,
    };
    return conversation.within(async () => {
      const first = await run.step(conversation.key(`prepare-${turn + 1}`), () => now);
      if (!turn) this.#edited = first.modelId !== modelId;
      this.#diverged ||= first.tools !== now.tools || (first.modelId !== modelId && !this.#edited);
      if (this.#diverged && this.#nextCallIsNew())
        throw run.live.fail(
          new FinalFailure(
            "prepareStep chose other tools or another model in a replay, so the agent cannot continue. " +
              "Compute them from its 'steps' argument, because a replay skips recorded tools and their changes to variables",
          ),
        );
      return unpack(first.choice) as Choice;
    });
  }
}
