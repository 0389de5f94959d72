/**
 * Simulates `replicate()` from its first start. Disks are emptied at any time, members start late, and some list the
 * wrong members at first. Appends reveal a lost or repeated command in the history.
 */
import { keyValue, linearizable } from '@dsys/check';
import { below, chance, pick } from '@dsys/core';
import { defineService, NotApplied, OutcomeUnknown } from '@dsys/core/service';
import { isDiskError } from '@dsys/scenario-kit/life-cycle';
import type { HistoryEvent, Judgement, ServiceEnv, ServiceInvariant, ServiceSystem, SimulateOptions } from '@dsys/sim';
import { replicateIn } from '../src/entry-points/service-testing.ts';

const NODES = ['n1', 'n2', 'n3'];
const WRONG_LIST = 'a node starts with the wrong member list';
const REPLACED = 'an emptied disk replaces the old one';
const LATE = 'a node starts late';
const CASES = [WRONG_LIST, REPLACED, LATE];

const texts = defineService({
  state: new Map<string, string>(),
  commands: { append: (state, key: string, text: string) => void state.set(key, (state.get(key) ?? '') + text) },
  queries: { get: (state, key: string) => state.get(key) ?? null },
});

/** The simulator restarts a node that exits. It treats any other error as a violation. */
function exitOnDiskError(env: ServiceEnv, error: unknown): void {
  if (!isDiskError(error)) throw error;
  env.exit(String(error));
}

async function start(env: ServiceEnv) {
  if (env.boot === 1 && chance(env.random, 0.3)) {
    env.note(LATE);
    await env.clock.sleep(below(env.random, 1_000));
  }
  const isWrong = env.boot === 1 && chance(env.random, 0.15);
  if (isWrong) {
    env.note(WRONG_LIST);
    env.clock.setTimer(below(env.random, 600), () => env.exit('the operator corrects the member list'));
  }
  const members = isWrong ? [...NODES, `not ${env.id}`] : NODES;
  const nodeOptions = { snapshotAfterBytes: 2_000, keepBytes: 0 };
  const service = await replicateIn(env, {
    ...texts,
    members,
    nodeOptions,
    timeoutMs: 1_000,
    checkIntervalMs: 1_000,
  }).catch((error: unknown) => new Promise<never>(() => exitOnDiskError(env, error)));
  service.on('closed', ({ error }) => exitOnDiskError(env, error));
  service.on('diverged', () => env.note('diverged'));
  const { clusterUid, incarnation } = service.node.status();
  if (incarnation > 1) env.note(REPLACED);
  env.note('cluster', clusterUid);
  return service;
}

type Member = Awaited<ReturnType<typeof start>>;
type Op = { readonly f: 'append' | 'get'; readonly key: string; readonly value?: string };

const oneCluster: ServiceInvariant<Member, number | null> = {
  name: 'all members are in one cluster, and have the same state',
  init: null,
  sometimes: CASES,
  observe(known, event, report) {
    if (event.type !== 'noted') return known;
    if (event.what === 'diverged') report.broken(`${event.node} reports different checksums.`);
    else if (CASES.includes(event.what)) report.sometimes(event.what);
    else if (event.what !== 'cluster') return known;
    else if (known === null) return event.value as number | null;
    else if (event.value !== null && event.value !== known) report.broken(`${event.node} is in a second cluster.`);
    return known;
  },
};

export const system: ServiceSystem<Member, Op> = {
  name: 'raft-bootstrap',
  nodes: NODES,
  start,
  invariants: [oneCluster],
  workload: {
    next(random, client, count) {
      const key = pick(random, ['a', 'b', 'c', 'd']);
      return chance(random, 0.5) ? { f: 'append', key, value: `${client}.${count} ` } : { f: 'get', key };
    },
    describe: (op) => op,
    async ask(member, { f, key, value }) {
      try {
        return { type: 'ok', value: f === 'get' ? await member.query.get(key) : await member.call.append(key, value!) };
      } catch (error) {
        if (error instanceof NotApplied || error instanceof OutcomeUnknown)
          return { type: error instanceof NotApplied ? 'fail' : 'info' };
        throw error;
      }
    },
  },
  checkAfterRecovery(world) {
    const starting = [...world.nodes.values()].filter(({ service }) => service === null).map(({ id }) => id);
    return starting.length === 0 ? null : `${starting.join(', ')} did not become ready.`;
  },
};

export const judge = (history: readonly HistoryEvent[]): Judgement => linearizable(history, keyValue);

export const options: Omit<SimulateOptions, 'seed'> = {
  scaleUs: 1_000_000,
  maxUs: 12_000_000,
  thinkUs: 300_000,
  recoveryThinkUs: 1_000_000,
  clients: 2,
  operations: 60,
  recoveryUs: 15_000_000,
  tolerated: { wipe: 1, mixes: [{ wipe: { nodes: 1, everyUs: [50_000, 8_000_000], forUs: [1_000, 300_000] } }] },
};
