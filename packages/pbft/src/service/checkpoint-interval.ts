/** The defaults of a service's `checkpointSlots`. */

/**
 * Returns the interval of a cluster file that sets none. A NEW-VIEW grows with the window and with n², and must fit in
 * one log record. The result is part of the configuration's hash, so this formula must never change.
 */
export function implicitCheckpointSlots(memberCount: number): number {
  let slots = 1_024;
  while (slots > 1 && slots * memberCount * memberCount > 16_384) slots /= 2;
  return slots;
}

/**
 * Returns the interval for a new cluster. A longer one makes calls on a large state cheaper, but slows down a failover and
 * the backup of an idle cluster (`bench/checkpoints.ts`).
 *
 * @internal
 */
export const newCheckpointSlots = (memberCount: number): number => Math.min(512, implicitCheckpointSlots(memberCount));
