/** The operator's episodes. Each begins and ends with three healthy voters. */
import { between, chance, pick, shuffle } from '@dsys/core';
import type { Operator } from './operator.ts';

type Episode = (operator: Operator) => Promise<void>;

/** Time within which a node must catch up if it reaches a member that it knows. */
const CATCH_UP_MS = 5_000;
/** Time within which a healthy majority must serve requests. It allows for several elections. */
const LIVENESS_MS = 5_000;

const without = (ids: readonly string[], id: string): string[] => ids.filter((each) => each !== id);

/** Replaces a voter with a new node, in one change or in two. Returns the new node's ID. */
async function replace(operator: Operator, old: string): Promise<string> {
  const added = await operator.startSpare();
  if (chance(operator.random, 0.5)) await operator.change([...operator.voters, added]);
  await operator.change([...without(without(operator.voters, old), added), added]);
  return added;
}

/** Takes a random voter out of service, and returns its ID. */
function startOutage(operator: Operator): string {
  const away = pick(operator.random, operator.voters);
  operator.impair(away, pick(operator.random, ['crash', 'partition'] as const));
  return away;
}

/** Replaces voters while the simulator's random faults last. Some of the removed nodes keep running. */
export async function replaceUnderFaults(operator: Operator): Promise<void> {
  for (let count = between(operator.random, 0, 2); count > 0; count--) {
    await operator.sleep(100, 1_500);
    const old = pick(operator.random, operator.voters);
    await replace(operator, old);
    if (chance(operator.random, 0.5)) operator.retire(old);
  }
}

async function missedAddition(operator: Operator): Promise<void> {
  const away = startOutage(operator);
  const other = pick(operator.random, operator.healthy());
  const added = await operator.startSpare();
  await operator.change([...operator.voters, added]);
  await operator.transferLeadership(added);
  await operator.sleep(100, 4_000);

  // Without `other`, every quorum includes both the new node and the one that has never heard of it.
  const isNeeded = chance(operator.random, 0.5);
  if (isNeeded) operator.impair(other, 'crash');
  operator.repair(away);
  await operator.expectService(`after ${away} has missed the addition of ${added}`, CATCH_UP_MS);

  if (isNeeded) operator.repair(other);
  await operator.change(without(operator.voters, other));
}

async function missedReplacements(operator: Operator): Promise<void> {
  const away = startOutage(operator);
  // After a third or fourth replacement, the configurations that follow the node's own are obsolete too.
  for (let count = between(operator.random, 2, 4); count > 0; count--) {
    const oldest = operator.healthy()[0]!;
    await replace(operator, oldest);
    operator.retire(oldest);
  }

  operator.repair(away);
  await operator.expectRecovery(`after all the members that ${away} knew were replaced`);
}

async function unwiseRemoval(operator: Operator): Promise<void> {
  const [faulty, healthy] = shuffle(operator.random, [...operator.voters]) as [string, string];
  const fault = pick(operator.random, ['crash', 'partition', 'full disk'] as const);
  operator.impair(faulty, fault);
  if (chance(operator.random, 0.5)) await operator.sleep(100, 3_000);

  const isRemoved = await operator.tryChange(without(operator.voters, healthy));
  await operator.expectService(`after a request to remove ${healthy} while ${faulty} has a ${fault}`, LIVENESS_MS);

  operator.repair(faulty);
  if (isRemoved) await operator.change([...operator.voters, await operator.startSpare()]);
}

async function returningMember(operator: Operator): Promise<void> {
  const returning = pick(operator.random, operator.voters);
  operator.impair(returning, 'crash');
  await operator.change(without(operator.voters, returning));
  await operator.sleep(1, 1_000);

  await operator.rejoin(returning);
  const isAdded = await operator.tryChange([...operator.voters, returning]);
  if (!isAdded) throw new Error(`${returning} does not catch up after it was removed and has joined again.`);
}

/** The episodes, by the coverage assertion that each one meets. */
export const EPISODES: Readonly<Record<string, Episode>> = {
  'a voter misses an addition': missedAddition,
  'a voter misses the replacement of all others': missedReplacements,
  'the operator removes a healthy voter while another has failed': unwiseRemoval,
  'a removed voter returns with an empty disk': returningMember,
};
