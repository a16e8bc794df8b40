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
  /** The setup differed before any tool was skipped, as it does after an edit. */
  #edited = false;

  constructor(private readonly conversation: Conversation) {}

  stop(conditions: Condition[], state: unknown): Promise<boolean> {
    const { conversation } = this;
    const name = `stop-${conversation.turn}`;
    return conversation.within(async () => {
      let stops = false;
      try {
        stops = (await Promise.all(conditions.map((each) => each(state)))).some(Boolean);
      } catch (error) {
        if (error instanceof HandlerExit || !conversation.entry(name)) throw error;
      }
      return conversation.run.step(conversation.key(name), () => stops);
    });
  }

  choose({ activeTools, toolChoice }: Choice, setup: unknown): Promise<Choice> {
    const { conversation } = this;
    const { run, turn } = conversation;
    const now = {
      choice: pack({ activeTools, toolChoice }),
      tools: digest([activeTools?.toSorted(), toolChoice]),
      setup: digest(setup),
    };
    return conversation.within(async () => {
      const first = await run.step(conversation.key(`prepare-${turn + 1}`), () => now);
      if (!turn) this.#edited = first.setup !== now.setup;
      this.#diverged ||= first.tools !== now.tools || (first.setup !== now.setup && !this.#edited);
      const call = conversation.entry(`model-${turn + 1}`);
      if (this.#diverged && !call?.result.length && call?.state !== pb.EffectState.FAILED)
        throw run.live.fail(
          new FinalFailure(
            "prepareStep chose other tools, instructions or another model in a replay, so the agent cannot continue. " +
              "Compute them from its 'steps' argument, because a replay skips recorded tools and their changes to variables",
          ),
        );
      return unpack(first.choice) as Choice;
    });
  }
}
