// Tells a new wait that delays a branch from one that runs beside it, such as a deadline.
import { pb } from "../protocol/index.js";
import type { Entry, History } from "./history.js";
import type { Ticket } from "./order.js";

const HELD_MILLIS_MAX = 60_000;
/** Otherwise a loop of very short sleeps would never reach the limit. */
const PAUSE_MILLIS_MIN = 1000;

/** The open waits that new code may have added. They compete with the inserted calls. */
export class AddedWaits<T extends Ticket> extends Set<T> {
  /** For how long consecutive waits have held up this turn. Replays agree on lengths, not clocks. */
  #heldMillis = 0;

  override add(wait: T): this {
    wait.heldMillis = this.#heldMillis;
    return super.add(wait);
  }

  delivered(ticket: T, inOrder: boolean): void {
    if (inOrder) this.#heldMillis = 0;
    else if (this.has(ticket) && ticket.pauseMillis !== undefined) {
      const end = ticket.heldMillis! + Math.max(PAUSE_MILLIS_MIN, ticket.pauseMillis);
      this.#heldMillis = Math.max(this.#heldMillis, end);
    }
  }

  /** A wait can come first in its turn if that holds up nothing, or only briefly. */
  precede({ kind, origin, outcome, reused }: Entry, open: Set<T>, history: History): boolean {
    const waits = [...this].filter((each) => each.origin.turn === origin.turn);
    if (!waits.length || open.size === 1) return waits.length > 0;
    // A fork may take another path, so only a wait that it has inherited counts.
    const counts = (wait: T) => isBrief(wait) && (!reused || history.settled(wait.key)?.reused);
    // A sleep in place of an old one may be its new name.
    const isSleep = kind === pb.EntryKind.SLEEP && !origin.insertedAt;
    if (isSleep || !waits.some(counts)) return false;
    // The code has removed the entry if it has begun an operation that once followed it.
    const turnOf = ({ key }: T) => history.entries.get(key)?.origin.turn ?? 0;
    return !outcome || open.values().every((each) => turnOf(each) <= outcome);
  }
}

function isBrief({ heldMillis = 0, pauseMillis = Infinity }: Ticket): boolean {
  return heldMillis + pauseMillis <= HELD_MILLIS_MAX;
}
