/** The commands that every shard has in addition to the application's. */
import { indexFloorAt } from '../index-floor.ts';
import { integer } from '../integer.ts';
import { dropFinishedDecisions, forget, read, resolve } from './home.ts';
import { abortImport, beginImport, endImport, importValues } from './import.ts';
import { dropIdleWaiters } from './lock-queue.ts';
import { forgetOrigin, recordOrigins } from './origins.ts';
import { finish, lock } from './participant.ts';
import { open, recount } from './restore-check.ts';
import { type EntryContext, hasPassed, type ShardState, type ShardTime, timeOf } from './state.ts';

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

/** A frozen shard commits nothing. It still grants locks, for queries, and finishes the transactions that have committed. */
function freeze(state: ShardState, { index }: EntryContext): void {
  state.frozenAt ??= index;
}

function unfreeze(state: ShardState, _: EntryContext): void {
  delete state.frozenAt;
}

/** Makes `this.index` continue above `lastIndex`, and above the indexes of every earlier cluster. */
function raiseIndex(_: ShardState, context: EntryContext, lastIndex: number): void {
  const floor = Math.max(integer('lastIndex', lastIndex, 0, 2 ** 52), indexFloorAt(context.now));
  context.skippedIndexes = Math.max(0, floor - context.index);
}

/** The commands of format level 5; see `BUILT_INS`. */
export interface BuiltInCommands {
  readonly $recordOrigins: typeof recordOrigins;
  readonly $forgetOrigin: typeof forgetOrigin;
  readonly $freeze: typeof freeze;
  readonly $unfreeze: typeof unfreeze;
  readonly $beginImport: typeof beginImport;
  readonly $importValues: typeof importValues;
  readonly $endImport: typeof endImport;
  readonly $abortImport: typeof abortImport;
  readonly $raiseIndex: typeof raiseIndex;
}

export const BUILT_IN_COMMANDS: BuiltInCommands = {
  $recordOrigins: recordOrigins,
  $forgetOrigin: forgetOrigin,
  $freeze: freeze,
  $unfreeze: unfreeze,
  $beginImport: beginImport,
  $importValues: importValues,
  $endImport: endImport,
  $abortImport: abortImport,
  $raiseIndex: raiseIndex,
};
