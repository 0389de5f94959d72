/** The commands that every shard has in addition to the application's. */
import { dropFinishedDecisions, forget, read, resolve } from './home.js';
import { dropIdleWaiters } from './lock-queue.js';
import { finish, lock } from './participant.js';
import { open, recount } from './restore-check.js';
import { type EntryContext, hasPassed, type ShardState, type ShardTime, timeOf } from './state.js';

const time = (_: ShardState, context: EntryContext): ShardTime => timeOf(context);

/** Refuses new locks for a time, and returns the ID of the pause. */
function pause(state: ShardState, { index, now, clockEpoch }: EntryContext, durationMs: number): number {
  state.pauses.set(index, { ms: now + durationMs, clockEpoch });
  return index;
}

/** Returns whether the pause has lasted until now. */
const resume = (state: ShardState, _: EntryContext, id: number): boolean => state.pauses.delete(id);

function announceMigration(state: ShardState, _: EntryContext, version: number, isAgreed: boolean): void {
  state.migration = { version, isAgreed };
}

/** Deletes what has expired. It never releases a lock, because only the home knows the transaction's outcome. */
function sweep(state: ShardState, context: EntryContext): void {
  dropFinishedDecisions(state, context);
  dropIdleWaiters(state);
  for (const [id, end] of state.pauses) if (hasPassed(end, context)) state.pauses.delete(id);
}

export interface ShardCommands {
  readonly $lock: typeof lock;
  readonly $finish: typeof finish;
  readonly $read: typeof read;
  readonly $resolve: typeof resolve;
  readonly $forget: typeof forget;
  readonly $sweep: typeof sweep;
  readonly $time: typeof time;
  readonly $pause: typeof pause;
  readonly $resume: typeof resume;
  readonly $open: typeof open;
  readonly $recount: typeof recount;
  readonly $announceMigration: typeof announceMigration;
}

export const SHARD_COMMANDS: ShardCommands = {
  $lock: lock,
  $finish: finish,
  $read: read,
  $resolve: resolve,
  $forget: forget,
  $sweep: sweep,
  $time: time,
  $pause: pause,
  $resume: resume,
  $open: open,
  $recount: recount,
  $announceMigration: announceMigration,
};
