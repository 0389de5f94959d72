/**
 * An operator who adds a prefix, restarts the members one at a time with other options, and changes the members, while
 * the faults and the clients continue. At the end, one member verifies the store.
 */
import { below, chance, pick, type Random } from '@dsys/core';
import { preferenceListOf } from '../../src/configuration/cluster.ts';
import { peekDurable } from '../../src/storage/store.ts';
import { contentsOf } from '../cluster.ts';
import { PREFIX } from '../option-tables.ts';
import { problemWith } from './final-values.ts';
import { type Cluster, INITIAL_MEMBERS, type Process, RULES, type Step } from './types.ts';
import { ADDED_PREFIX, drawFor, KEYS, outcomeOf, ruleFor } from './workload.ts';

export const FAULTS_US = 12_000_000;
const STEP_INTERVAL_MS = 1_000;

export const OPERATOR_CASES = ['restart', 'addPrefix', 'addMember', 'removeMember'].map((type) => `${type} succeeds`);

export function planSteps(random: Random): Step[] {
  const steps: Step[] = chance(random, 0.6) ? INITIAL_MEMBERS.map((id) => ({ type: 'restart', id })) : [];
  if (chance(random, 0.5)) {
    steps.push({ type: 'addMember', id: 'n2' });
    if (chance(random, 0.3)) steps.push({ type: 'removeMember', id: 'n2' });
  }
  steps.splice(below(random, steps.length + 1), 0, { type: 'addPrefix', id: 'n1' });
  return [...steps, { type: 'awaitRecovery', id: 'n1' }, { type: 'verify', id: pick(random, INITIAL_MEMBERS) }];
}

/** Performs this member's steps. A step that fails, or that a crash interrupts, is repeated. */
export async function operate(process: Process): Promise<void> {
  const { env } = process;
  const cluster = env.shared as Cluster;
  while (cluster.steps.length > 0) {
    await env.clock.sleep(STEP_INTERVAL_MS);
    const [step] = cluster.steps;
    if (step?.id !== env.id) continue;

    cluster.obstacle = 'its call has not ended';
    const obstacle = await attempt(process, cluster, step).catch((error) => `${outcomeOf(error)}: ${error.message}`);
    if (env.signal.aborted) return;
    if (obstacle === null) {
      env.note('covered', `${step.type} succeeds`);
      cluster.steps.shift();
    }
    cluster.obstacle = obstacle ?? 'the member has not started';
  }
  cluster.run.finish();
}

/** Returns null if the step is complete, and otherwise the obstacle. */
async function attempt(process: Process, cluster: Cluster, { type, id }: Step): Promise<string | null> {
  const { env, node } = process;
  const calls = process.calls(drawFor(env, `${type} ${cluster.run.nowUs()}`));
  switch (type) {
    case 'restart':
      if (cluster.restarted.has(id)) return null;
      await process.close();
      cluster.restarted.add(id);
      env.exit('restart with other options');
      return 'the member is restarting';
    case 'addPrefix': {
      const { n } = cluster.draws.draw('addPrefix', PREFIX);
      const { maxCopies } = node['core'].state.placement;
      await calls.addPrefix(ADDED_PREFIX, { rule: cluster.addedRule, n: n && Math.min(n, maxCopies) });
      return null;
    }
    case 'addMember':
      await calls.addMember();
      return null;
    case 'removeMember':
      await calls.removeMember();
      return null;
    case 'awaitRecovery':
      return cluster.run.nowUs() > FAULTS_US ? null : 'the faults continue';
    case 'verify':
      return whyUnsettled(process, cluster) ?? verify(process, cluster);
  }
}

/** Returns null once every call has ended, every member is ready, and the replicas have converged. */
function whyUnsettled({ node }: Process, { processes }: Cluster): string | null {
  const { placement } = node['core'].state;
  for (const id of placement.ids) {
    const member = processes.get(id);
    if (!member?.node.health().ready) return `${id} is not ready`;
    if (member.pending.size > 0) return `calls on ${id} have not ended: ${JSON.stringify([...member.pending])}`;
    if (member.node.status().hints > 0) return `${id} has undelivered hints`;
  }

  for (const key of KEYS) {
    const copies = preferenceListOf(placement, key).map((id) =>
      peekDurable(processes.get(id)!.node['core'].state, id, key),
    );
    if (new Set(copies.map(contentsOf)).size > 1) return `the replicas of ${key} differ`;
  }
  return null;
}

/** Throws if the contents of the store contradict the writes. The member must also accept a write under every rule. */
async function verify(process: Process, cluster: Cluster): Promise<null> {
  const calls = process.calls(() => ({}));
  const { keys: listed } = await calls.list();

  const verifyKey = async (key: string): Promise<void> => {
    const rule = ruleFor(cluster, key);
    const values = await calls.read(key, rule);
    const writes = cluster.writes.filter((write) => write.key === key);
    const problem = problemWith(rule, values, writes);
    if (problem !== null) throw new Error(`${key}: ${problem}`);
    if (listed.includes(key) !== values.length > 0) throw new Error(`${key}: the listing disagrees with a read`);
  };
  await Promise.all(KEYS.map(verifyKey));

  await Promise.all(RULES.map((rule) => calls.add(`${rule}/probe ${cluster.run.nowUs()}`, rule, 'probe')));
  return null;
}
