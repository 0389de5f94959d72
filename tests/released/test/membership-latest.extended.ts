/** Membership changes in a cluster that mixes the latest release with the current code, under load, over TLS and on files. */

import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { newScratch } from '@dsys/machine-kit';
import { describe, expect, onTestFinished, test } from 'vitest';
import { freeAddresses } from './addresses.ts';
import { apis, type Version } from './apis.ts';
import { NO_TIMEOUT_MS, until } from './clusters-0.0.0-beta.ts';
import type { Protocol } from './clusters-0.1.0.ts';
import { RELEASED_LEVEL } from './releases.ts';
import { createLog, Writes } from './rolling-upgrade.ts';
import { replicateOf } from './upgrade-tests.ts';

const THINK_MS = 100;

/** Starts n1 to n3 with these versions. n1 leads and writes throughout. */
async function mixedCluster(protocol: Protocol, versions: readonly Version[]) {
  const folder = newScratch('released-membership-');
  const addresses = await freeAddresses(['n1', 'n2', 'n3', 'n4', 'n5']);
  const members = new Map<string, Awaited<ReturnType<typeof open>>>();
  const errors: unknown[] = [];
  const writes = new Writes();

  const open = (id: string, version: Version, listed: readonly string[]) =>
    replicateOf(
      apis[version],
      protocol,
    )({
      name: 'mixed',
      id,
      dir: join(folder, id),
      members: Object.fromEntries(listed.map((each) => [each, addresses[each]!])),
      secret: 'a secret that only the members of this test know',
      timeoutMs: NO_TIMEOUT_MS,
      maxFormatLevel: RELEASED_LEVEL,
      log: () => undefined,
      state: { items: [] as string[] },
      commands: { add: (state, item: string) => state.items.push(item) },
    });

  async function restart(id: string, version: Version, listed = [...members.keys(), id]): Promise<void> {
    const member = await open(id, version, listed);
    member.on('closed', ({ reason, error }) => reason === 'failed' && errors.push(error));
    members.set(id, member);
  }

  async function startEmpty(id: string, version: Version, listed?: string[]): Promise<void> {
    await rm(join(folder, id), { recursive: true, force: true });
    await createLog(version, join(folder, id));
    await restart(id, version, listed);
  }

  async function stop(id: string): Promise<void> {
    const member = members.get(id)!;
    members.delete(id);
    await member.close();
  }

  /** Makes a member the leader. On a busy machine, an election may have replaced it. */
  const lead = (id: string) =>
    until(async () => {
      const leader = [...members.values()].find((member) => member.leader === member.id);
      if (leader !== undefined && leader.id !== id) await leader.node.transferLeadership(id);
      return [...members.values()].every((member) => member.leader === id);
    });

  const write = writes.operation((item) => members.get('n1')!.call.add(item));

  /** Checks that the cluster accepts writes, and that every running member has these voters and all acknowledged items. */
  async function expectVoters(...ids: string[]): Promise<void> {
    await write();
    for (const [id, member] of members) {
      await until(async () => (await member.members.list()).every(({ state }) => state === 'voter'));
      expect(await member.members.list(), id).toMatchObject(ids.map((each) => ({ id: each })));
      await writes.expectStored(id, () => member.read(({ items }) => [...items]));
    }
    expect(errors).toEqual([]);
    await lead('n1');
  }

  let [isWriting, load] = [true, Promise.resolve()];
  onTestFinished(async () => {
    isWriting = false;
    await Promise.all([load, ...[...members.keys()].map(stop)]);
    await rm(folder, { recursive: true, force: true });
  });

  const initial = ['n1', 'n2', 'n3'];
  await Promise.all(initial.map((id, i) => startEmpty(id, versions[i]!, initial)));
  await lead('n1');
  load = (async () => {
    for (; isWriting; await setTimeout(THINK_MS)) await write();
  })().catch((error: unknown) => void errors.push(error));

  const via = (id: string) => members.get(id)!;
  return { addresses, via, restart, startEmpty, stop, lead, expectVoters };
}

describe.each(['raft', 'paxos'] as const)('a mixed cluster on %s', (protocol) => {
  test.each([
    ['current', 'released'],
    ['released', 'current'],
  ] as const)('whose leader is %s adds, removes and replaces members that are %s', async (own, other) => {
    const { addresses, via, startEmpty, stop, lead, expectVoters } = await mixedCluster(protocol, [own, other, other]);

    await via('n2').members.add('n4', addresses.n4!);
    await startEmpty('n4', other);
    await expectVoters('n1', 'n2', 'n3', 'n4');

    await via('n4').members.remove('n2');
    await stop('n2');
    await expectVoters('n1', 'n3', 'n4');

    // A lost disk returns with the leader's version.
    await stop('n3');
    await startEmpty('n3', own);
    await expectVoters('n1', 'n3', 'n4');

    // A dead member is replaced, and its replacement is then removed while it leads.
    await stop('n4');
    await via('n3').members.add('n5', addresses.n5!);
    await startEmpty('n5', other);
    await via('n5').members.remove('n4');
    await expectVoters('n1', 'n3', 'n5');

    await lead('n5');
    await via('n3').members.remove('n5');
    await stop('n5');
    await expectVoters('n1', 'n3');
  });

  test('keeps serving while a removal that a released member has requested waits for a voter', async () => {
    const { via, restart, stop, lead, expectVoters } = await mixedCluster(protocol, [
      'current',
      'released',
      'released',
    ]);
    await stop('n3');

    via('n2')
      .members.remove('n2')
      .catch(() => undefined);
    const isReported = ({ code, detail }: { code: string; detail: string }) =>
      code === 'removal-pending' && detail.includes('waiting for n3');
    await until(async () => (await lead('n1')) && via('n1').health().warnings.some(isReported));
    await via('n2').call.add('meanwhile');

    await restart('n3', 'released');
    await until(async () => (await via('n1').members.list()).length === 2);
    await stop('n2');
    await expectVoters('n1', 'n3');
  });
});
