import { now } from "../time.js";

// Half of the responses that the cluster stores for a session, and half of its idle timeout.
const WINDOW = 8192;
const IDLE_MILLIS = 300_000;

/** Numbers writes, so that the cluster applies a retried write only once. */
export class Session {
  expired = false;
  readonly #ended = new Set<number>();
  #last = 0;
  #firstOpen = 1;
  #used = now();

  constructor(readonly id: number) {}

  usable(): boolean {
    return (
      !this.expired && this.#last - this.#firstOpen < WINDOW && now() - this.#used < IDLE_MILLIS
    );
  }

  begin() {
    this.#used = now();
    return { sessionId: this.id, sequence: ++this.#last, firstOpen: this.#firstOpen };
  }

  end(sequence: number): void {
    this.#ended.add(sequence);
    while (this.#ended.delete(this.#firstOpen)) this.#firstOpen++;
  }
}
