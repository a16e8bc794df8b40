/**
 * Typed workflows in worker processes that are killed. Under a run's id, the history has the
 * client's {@code submit}, {@code signal} (with its number), {@code finish} and {@code cancel}
 * calls, and the task's final state as {@code end}.
 *
 * <p>Each {@code observe} entry is something that a handler saw, with the {@code fence} of its
 * invocation, a {@code key} and a {@code value}. The field {@code what} is one of:
 *
 * <ul>
 *   <li>{@code ran}: a step's body started. It returns its fence.
 *   <li>{@code recorded}: the step returned this value to the handler.
 *   <li>{@code received}: the wait with this number returned the signal with this number.
 *   <li>{@code sleeping} and {@code woke}: the machine's time before and after a sleep.
 *   <li>{@code won}: the member with this index won a race.
 *   <li>{@code armed}: the cleanup, which runs the step "cleanup", is registered.
 * </ul>
 */
package io.caxton.jepsen.workload.workflows;
