/** Calls `ignored` unless the returned promise is awaited before the caller waits for anything else. */
export function mustBeAwaited<T>(promise: Promise<T>, ignored: () => void): Promise<T> {
  let awaited = false;
  const observed = (): Promise<T> => {
    awaited = true;
    return promise;
  };
  // A tick that a microtask schedules runs after all microtasks, including the one of `await`.
  queueMicrotask(() => process.nextTick(() => awaited || ignored()));
  return {
    then: (fulfilled, rejected) => observed().then(fulfilled, rejected),
    catch: (rejected) => observed().catch(rejected),
    finally: (settled) => observed().finally(settled),
    [Symbol.toStringTag]: "Promise",
  };
}
