/** The operator's script. It is a generator, so that it outlives the crashes of the machine that runs it. */
import { chance, pick, shuffle } from '@dsys/core';
import { FORMAT_LEVEL } from '../../../core/src/replicated/format-level.ts';
import type { Build } from './builds.ts';
import { CASES, PROBES, type Running, SHARDS, type Site, shardOfMember } from './site.ts';

export type Instruction =
  | { readonly type: 'wait'; readonly what: string }
  /** The call is repeated until it succeeds. */
  | {
      readonly type: 'call';
      readonly what: string;
      readonly keys: readonly string[];
      readonly args: readonly unknown[];
    }
  | { readonly type: 'cover'; readonly what: string };

export type Script = Generator<Instruction, undefined>;

const call = (what: string, keys: readonly string[], ...args: unknown[]): Instruction => ({
  type: 'call',
  what,
  keys,
  args,
});
const cover = (what: string): Instruction => ({ type: 'cover', what });

function* until(what: string, holds: () => boolean): Script {
  while (!holds()) yield { type: 'wait', what };
}

const untilAll = (
  { running, shards }: Site,
  what: string,
  holds: (member: Running) => boolean,
  ids = shards.flat(),
): Script => until(`${what} on ${ids}`, () => ids.every((id) => running.has(id) && holds(running.get(id)!)));

const untilVersion = (site: Site, version: number): Script =>
  untilAll(site, `state version ${version}`, ({ registry, health }) => {
    const { releases, migrations } = registry();
    return releases!.active.stateVersion === version && migrations.attempt === null && health().ready;
  });

function* deploy(site: Site, ids: readonly string[], buildOf: (id: string) => Build): Script {
  for (const id of ids) site.builds.set(id, buildOf(id));
  yield* until(`the restart of ${ids}`, () => ids.every((id) => site.running.get(id)?.build === buildOf(id)));
}

/** Restarts one member of each shard at a time. */
function* rollOut(site: Site, buildOf: (id: string) => Build, except = ''): Script {
  const orders = site.shards.map((ids) =>
    shuffle(
      site.run.random,
      ids.filter((id) => id !== except),
    ),
  );
  for (const i of SHARDS[0]!.keys())
    yield* deploy(
      site,
      orders.flatMap((ids) => ids[i] ?? []),
      buildOf,
    );
}

/** Waits until the canary's shard has one state. The operator requests a repair only if a member asks for one. */
function* recover(site: Site): Script {
  const { canary, repairs, run } = site;
  const ids = site.shards[shardOfMember(canary)]!;
  let nextRequestUs = run.nowUs() + pick(run.random, [500_000, 3_000_000]);
  while (site.running.get(canary)?.build !== site.builds.get(canary) || !repairs.hasRecovered(ids)) {
    const isDue = !repairs.isRepairOpen && run.nowUs() >= nextRequestUs && repairs.isRequested;
    if (isDue && site.started.get(canary) === site.builds.get(canary)) site.repairer = pick(run.random, ids);
    if (isDue || repairs.isRepairOpen) nextRequestUs = run.nowUs() + 2_000_000;
    yield { type: 'wait', what: `one state on ${ids}` };
  }
  site.repairer = null;
  site.remainingRepairCrashes = 0;
}

function* editCommand(site: Site): Script {
  const { canary, run } = site;
  site.mayBeExcluded = true;
  yield* deploy(site, [canary], () => 'edited command');
  const peers = site.shards[shardOfMember(canary)]!.filter((id) => id !== canary);
  if (site.fault === 'unchecked edit') {
    const absent = pick(run.random, peers);
    site.absent = absent;
    yield* until(`${absent} to stop`, () => !site.running.has(absent));
  }
  yield call('touch', [PROBES[shardOfMember(canary)]!]);
  const returnUs = run.nowUs() + 3_000_000;
  yield* until('a wrong snapshot', () => site.absent === null || run.nowUs() > returnUs);
  site.absent = null;
  // The canary may never run the command: it can crash, or receive the result in a snapshot.
  const endUs = run.nowUs() + 3_000_000;
  yield* until('a state check', () => site.outvoted.size > 0 || run.nowUs() > endUs);
  if (site.outvoted.has(canary)) yield cover(CASES.outvoted);
  while (chance(run.random, 0.7)) yield { type: 'wait', what: 'a later moment of the repair' };
  site.builds.set(canary, 'old');
  yield* recover(site);
  yield* untilVersion(site, 1);
  if (site.outvoted.has(canary)) yield cover(CASES.repaired);
}

/** Deploys a migration that fails on the canary's shard. */
function* failMigration(site: Site, fault: 'differs' | 'throws'): Script {
  const { canary, run } = site;
  const shard = shardOfMember(canary);
  const last = pick(run.random, site.shards[1 - shard]!);
  yield* rollOut(site, (id) => (id === canary && fault === 'differs' ? 'edited migration' : 'new'), last);
  if (fault === 'throws') yield call('setInvalid', [PROBES[shard]!], true);
  yield* deploy(site, [last], () => 'new');
  if (site.activation === 'manual') site.activator = last;
  const text = fault === 'throws' ? `key "${PROBES[shard]}"` : 'different results';
  yield* untilAll(site, text, ({ health }) => health().warnings.some(({ detail }) => detail.includes(text)), [canary]);
  site.activator = null;
  yield cover(CASES[fault]);
  yield call('append', PROBES, [null, null]);
}

function* migrate(site: Site, fault: 'none' | 'differs' | 'throws'): Script {
  const { canary, run } = site;
  yield call('touch', PROBES.slice(shardOfMember(canary)));
  if (fault !== 'none') {
    yield* failMigration(site, fault);
    if (chance(run.random, 0.3)) {
      yield* rollOut(site, () => 'old');
      yield* untilVersion(site, 1);
      yield cover(CASES.rolledBack);
      return;
    }
  }
  site.mayMigrate = true;
  if (fault === 'throws') yield call('setInvalid', [PROBES[shardOfMember(canary)]!], false);
  yield* rollOut(site, () => 'new');
  if (site.activation === 'manual' || fault === 'throws') site.activator = canary;
  yield* untilVersion(site, 2);
  site.activator = null;
  yield cover(CASES[site.activation]);
  if (site.shards[shardOfMember(canary)]!.length === 1 || chance(run.random, 0.5)) return;
  site.mayBeExcluded = true;
  site.builds.set(canary, 'edited migration');
  yield* recover(site);
  yield* untilVersion(site, 2);
}

/** Restarts the members that hold the format level without their limit, and waits for the newest level. */
function* raiseLevel(site: Site): Script {
  const { run, held } = site;
  const ids = shuffle(run.random, [...held]);
  if (ids.length > 0) yield call('append', PROBES, [null, null]);
  for (const id of ids) {
    while (chance(run.random, 0.85)) yield { type: 'wait', what: 'calls at the held level' };
    held.delete(id);
    yield* untilAll(site, 'a restart without the limit', ({ isHeld }) => !isHeld, [id]);
  }

  yield* untilAll(site, 'the newest format level', ({ registry }) => registry().formatLevel === FORMAT_LEVEL);
  site.hasRisen = true;
  if (ids.length > 0) yield cover(CASES.risen);
}

export function* operate(site: Site): Script {
  yield* raiseLevel(site);
  const { fault } = site;
  yield* fault === 'edit' || fault === 'unchecked edit' ? editCommand(site) : migrate(site, fault);
  yield call('append', PROBES, [1, 1]);
}
