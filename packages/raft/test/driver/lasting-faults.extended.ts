import { lastingFaultsSystem, logNodes } from '@dsys/scenario-kit/lasting';
import { expectProgress } from '@dsys/scenario-kit/seeds';
import { simulateService } from '@dsys/sim';
import { describe, expect, test } from 'vitest';
import { systems } from '../../sim/lasting.systems.ts';
import { RaftNode } from '../../src/driver/index.ts';

test('R51: RaftNode keeps working while faults last', { timeout: 600_000 }, async () => {
  await expectProgress(systems['raft-lasting']!, 100);
});

test('raft-lasting waits for a refusal that slow disks delay by more than two minutes', async () => {
  const { system, options } = systems['raft-lasting']!;
  const plan = {
    core: ['n3', 'n5', 'n6', 'n7', 's1', 's2'],
    outside: ['n1', 'n2', 'n4'],
    faults: [
      { kind: 'slow-disk', node: 'n1', afterUs: 0, flushUs: 13_500_000 },
      { kind: 'receive-only', node: 'n2', afterUs: 0 },
      { kind: 'slow-disk', node: 'n4', afterUs: 3_774_999, flushUs: 9_000_000 },
    ],
    flushUs: {
      n1: 810_404,
      n2: 1_373_976,
      n3: 1_210_055,
      n4: 764_283,
      n5: 1_034_672,
      n6: 959_632,
      n7: 945_060,
      s1: 463_474,
      s2: 1_119_164,
    },
    idleUs: null,
  };
  const liveness = { ...options.liveness, plan };
  const { violation, virtualUs } = await simulateService(system, { ...options, seed: 70193554, liveness });
  expect(violation).toBeNull();
  expect(virtualUs).toBeGreaterThan(160_000_000);
});

describe('if a hung learner forwards writes, but serves no read', () => {
  const seed = 121000038;

  test('raft-lasting sends the reads to other members', async () => {
    const { system, options } = systems['raft-lasting']!;
    expect((await simulateService(system, { ...options, seed })).violation).toBeNull();
  });

  test('raft-lasting still reports a stall if no member serves a read', async () => {
    const subject = logNodes(RaftNode, systems['raft-lasting']!.judge);
    const { system, options } = lastingFaultsSystem('no-reads', {
      ...subject,
      async startMember(machine) {
        const handle = await subject.startMember(machine);
        const get = async (key) => (machine.cluster.lastingSinceMs === null ? handle.get(key) : { type: 'fail' });
        return { ...handle, get };
      },
    });
    expect((await simulateService(system, { ...options, seed })).violation?.detail).toMatch(/^No "get" succeeded/);
  });
});

test('raft-lasting adds a voter while one that joined earlier is the leader', async () => {
  const choice = { core: ['n1', 'n2', 's1', 's2'], outside: ['n3'] };
  const plan = { ...choice, faults: [], flushUs: {}, idleUs: null };

  const nodes = new Map<string, RaftNode>();
  const remember = (method) => async (options) => {
    nodes.set(options.id, await RaftNode[method](options));
    return nodes.get(options.id);
  };
  const subject = logNodes({ bootstrap: remember('bootstrap'), join: remember('join'), restart: remember('restart') });
  const { system, options } = lastingFaultsSystem('joined-leader', {
    ...subject,
    steps: ['add voter', 'add voter'],
    async startMember(machine) {
      const handle = await subject.startMember(machine);
      const node = nodes.get(machine.env.id);
      async function change(requested) {
        if (requested.member.id === 's2') await node.transferLeadership('s1');
        return handle.change(requested);
      }
      return { ...handle, change };
    },
  });

  const liveness = { ...options.liveness, plan };
  const { violation } = await simulateService(
    { ...system, chooseCore: () => choice },
    { ...options, seed: 1, liveness },
  );
  expect(violation).toBeNull();
  expect(nodes.get('s2').status().leader).toBe('s1');
});
