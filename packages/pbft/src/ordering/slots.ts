/**
 * Each slot reserves 1,024 entry indexes, so that an index depends only on the slot and the position in the batch:
 *
 *     slot 1: 1..1,024      slot 2: 1,025..2,048      slot 2, third request: 1,027
 */
import { MAX_BATCH_REQUESTS } from '../codec/limits.ts';

/** Returns the last entry index of a slot. */
export const endOf = (sequence: number): number => sequence * MAX_BATCH_REQUESTS;

/** Returns the last slot whose indexes are all at or below `index`. */
export const slotUpTo = (index: number): number => Math.floor(index / MAX_BATCH_REQUESTS);
