/**
 * The known stall of reads under a lagging leader. In this seed, n1 leads, and its election timeout is long enough to keep
 * it the leader when its frames start to arrive 4 s late.
 */
import { drawnOptionsSystem, logNodes } from '@dsys/scenario-kit/lasting';
import { simulateService } from '@dsys/sim';
import { expect, test } from 'vitest';
import { RAFT_NODE } from '../../sim/option-tables.ts';
import { systems } from '../../sim/options.systems.ts';
import { RaftNode } from '../../src/driver/index.ts';

const PLAN = {
  core: ['n2', 'n3'],
  outside: ['n1'],
  faults: [{ kind: 'far-behind', node: 'n1', afterUs: 5_000_000, downUs: 200_000, lagUs: 4_000_000 }],
  flushUs: {},
  idleUs: null,
};

const scenario = systems['raft-options'];
const RUN = { ...scenario.options, seed: 216, liveness: { ...scenario.options.liveness, plan: PLAN } };

test('a lagging leader stalls only the reads, and raft-options discounts the seed', async () => {
  expect((await simulateService(scenario.system, RUN)).violation?.detail).toMatch(/^No "get" succeeded/);
  expect(await scenario.runSeed(RUN)).toMatchObject({ violation: null, discounted: expect.stringContaining('stall') });
});

test('a wrong history fails the seed despite its known stall', async () => {
  const judge = () => ({ verdict: 'illegal', detail: 'a stale read' });
  const { runSeed } = drawnOptionsSystem('raft-options', logNodes(RaftNode, judge), RAFT_NODE);
  expect(await runSeed(RUN)).toMatchObject({ violation: { detail: expect.stringContaining('a stale read') } });
});
