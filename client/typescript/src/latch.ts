const TIMER_MAX = 2 ** 31 - 1;

/** An event that happens once. Unlike a promise, it can be inspected and raced without a leak. */
export class Latch<T = void> {
  done = false;
  value?: T;
  #listeners?: Set<() => void>;

  /** Returns a latch that is set when the promise settles either way. */
  static of(work: Promise<unknown>): Latch {
    const latch = new Latch();
    const set = () => {
      latch.set();
    };
    work.then(set, set);
    return latch;
  }

  set(value: T): void {
    if (this.done) return;
    this.done = true;
    this.value = value;
    if (this.#listeners) for (const listener of this.#listeners) listener();
  }

  onDone(listener: () => void): void {
    if (this.done) listener();
    else (this.#listeners ??= new Set()).add(listener);
  }

  /** Waits for this latch, any of the others or the timeout. Returns whether this one is set. */
  wait(millis = Infinity, ...others: Latch<unknown>[]): Promise<boolean> {
    const all = [this, ...others];
    if (all.some((latch) => latch.done)) return Promise.resolve(this.done);
    return new Promise((resolve) => {
      const finish = () => {
        clearTimeout(timer);
        for (const latch of all) latch.#listeners?.delete(finish);
        resolve(this.done);
      };
      const timer = millis > TIMER_MAX ? undefined : setTimeout(finish, Math.max(0, millis));
      for (const latch of all) latch.onDone(finish);
    });
  }
}

/** Keeps a rejection from ending the process if the promise is awaited late or never. */
export function handled<T>(promise: Promise<T>): Promise<T> {
  promise.catch(() => undefined);
  return promise;
}
