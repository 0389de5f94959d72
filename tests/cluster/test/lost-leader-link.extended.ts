/** The documented effects and remedy if a member loses only its link to the leader, in virtual time. */
import { networkOver, startClient } from '@dsys/core/service/internal';
import { connectKv } from '@dsys/kv/etcd-client';
import { serveEtcd } from '@dsys/kv/etcd-server';
import { openKvIn } from '@dsys/kv/testing';
import { replicateIn as replicateWithPaxos } from '@dsys/paxos/service-testing';
import { replicateIn as replicateWithRaft } from '@dsys/raft/service-testing';
import { WideArea } from '@dsys/scenario-kit/wide-area';
import { expect, test } from 'vitest';
import { runWithSockets } from './crowds/lease-loss.ts';

const IDS = ['n1', 'n2', 'n3'];
const options = { log() {} };

async function start(area: WideArea, open) {
  const members = await Promise.all(IDS.map((id) => open(area.machine(id))));
  await area.sleep(2_000);
  const leader = members.find((member) => member.leader === member.id);
  const [cutOff, third] = members.filter((member) => member !== leader);

  function cutLink(): void {
    area.isLost = (from, to) => [from, to].every((id) => id === leader.id || id === cutOff.id);
  }
  return { leader, cutOff, third, cutLink };
}

const NO_LEADER = expect.objectContaining({ code: 'no-leader', detail: expect.stringContaining('link to the leader') });

test('a member of the store fails its calls and loses its locks, until the third member leads', async () => {
  const area = new WideArea(2);
  await runWithSockets(area, async () => {
    const { leader, cutOff, third, cutLink } = await start(area, (env) => openKvIn(env, options));
    const servers = await Promise.all([cutOff, third].map((member) => serveEtcd(member, { listen: '127.0.0.1:0' })));
    const [narrow, wide] = await Promise.all(
      [1, 2].map((count) => connectKv({ ...options, endpoints: servers.slice(0, count).map(({ url }) => url) })),
    );
    const locks = await Promise.all([cutOff, narrow, wide].map((holder, i) => holder.lock(`lock-${i}`)));

    cutLink();
    await third.lock('lock-0');
    expect(locks[0].signal.aborted).toBe(true);
    await Promise.all([cutOff, narrow].map((caller) => expect(caller.put('key', 'lost')).rejects.toThrow()));
    await wide.put('key', 'value');
    expect(locks.map(({ signal }) => signal.aborted)).toEqual([true, true, false]);
    expect(cutOff.health().reasons).toContainEqual(NO_LEADER);

    await leader.transferLeadership(third.id);
    await area.sleep(10_000);
    for (const caller of [leader, cutOff, narrow]) expect(await caller.getText('key')).toBe('value');

    await Promise.all([narrow, wide].map((client) => client.close({ drainTimeoutMs: 0 })));
    await Promise.all(servers.map((server) => server.close()));
  });
});

test.each([
  ['Raft', replicateWithRaft],
  ['Multi-Paxos', replicateWithPaxos],
])('on %s, a member of a service fails its calls until the third member leads', async (_, replicateIn) => {
  const area = new WideArea(2);
  await area.run(async () => {
    const counter = { ...options, state: { count: 0 }, commands: { add: (state) => ++state.count } };
    const { leader, cutOff, third, cutLink } = await start(area, (env) => replicateIn(env, counter));

    cutLink();
    await area.sleep(30_000);
    await expect(cutOff.call.add()).rejects.toThrow();
    expect(cutOff.health().reasons).toContainEqual(NO_LEADER);

    const client = await startClient({
      name: 'test',
      members: [cutOff, third, leader].map(({ id }) => ({ id, address: id })),
      network: networkOver(area.machine('c1').transport, 1),
      clock: area.clock,
      random: () => 0,
      timeoutMs: 15_000,
    });
    expect(await client.call.add()).toBe(1);

    await leader.node.transferLeadership(third.id, {});
    await area.sleep(30_000);
    expect([await cutOff.call.add(), await leader.call.add()]).toEqual([2, 3]);
  });
});

test('a removal that needs the member completes once the third member leads', async () => {
  const area = new WideArea(2);
  await area.run(async () => {
    const { leader, third, cutLink } = await start(area, (env) => openKvIn(env, options));
    cutLink();
    await expect(third.members.remove(leader.id)).rejects.toThrow('is still pending');

    await leader.transferLeadership(third.id);
    await area.sleep(30_000);
    expect((await third.members.list()).map(({ id }) => id)).not.toContain(leader.id);
  });
});
