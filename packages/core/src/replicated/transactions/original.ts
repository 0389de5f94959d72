import { draftOf } from './draft.js';

/**
 * Returns a part of the state itself, so that a command can scan it at full speed. A command otherwise reads each object
 * through a view that can undo its changes, which makes a scan 10 to 100 times slower.
 *
 * **Only read the result, and do so before you change that part.** A change to it is not undone if the command fails. To
 * change or compare a record that the scan has found, look it up in the state again, because `===` finds the two unequal.
 * After this call, the state keeps an inserted object instead of a copy, so store a constant as `structuredClone(constant)`.
 *
 * @param part - The state, or a part of it. Any other value is returned as it is.
 * @throws TypeError if the command has already changed the state, because the result might not show that change.
 * @example
 * ```ts
 * import { defineService, original } from '@dsys/raft/service';
 *
 * const service = defineService({
 *   state: new Map<string, { until: number }>(),
 *   commands: {
 *     expire(sessions) {
 *       for (const [id, { until }] of original(sessions)) if (until <= this.now) sessions.delete(id);
 *     },
 *   },
 * });
 * ```
 */
export function original<T>(part: T): T {
  const draft = draftOf(part);
  if (draft === undefined) return part;

  draft.scope.expose();
  if (draft.scope.isOpen && draft.scope.hasWritten) {
    throw new TypeError('original() was called after a change to the state. Call it before the first change.');
  }
  return draft.stored as T;
}
