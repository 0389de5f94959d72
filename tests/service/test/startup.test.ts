import { describe, expect, test } from 'vitest';
import { gate, PROTOCOL_NAMES, scenario } from './scenario.ts';
import { IDS } from './virtual-cluster.ts';

describe.each(PROTOCOL_NAMES)('start-up on %s', (protocol) => {
  test.each(IDS)('no member starts before the initial members are durable on %s', async (slow) => {
    const s = await scenario(protocol, { isStarted: false });
    const nodes = IDS.map((id) => s.startInBackground(id));
    await null;
    // The first record is the disk's ID, and the second has the initial members.
    const { snapshots } = s.storage(slow);
    const create = snapshots.create.bind(snapshots);
    const written = gate();
    snapshots.create = (name) => (name.endsWith('.2') ? written.opened.then(() => create(name)) : create(name));
    await s.advance(1_500);
    expect(IDS.filter((id) => s.replica(id) !== null)).toEqual([]);
    written.open();
    await s.run(Promise.all(nodes.map(({ started }) => started)));
  });

  test('a second process with the ID of a healthy member is refused, and the member continues', async () => {
    const s = await scenario(protocol);
    for (const id of [s.leader(), s.followers()[0]!]) {
      await expect(s.run(s.start(`copy of ${id}`, { id }))).rejects.toMatchObject({ code: 'duplicate-id' });
      expect(await s.run(s.member(id).call.keep(id))).toContain(id);
    }
  });

  test('an empty disk whose clock jumps while it waits is not taken for a second process', async () => {
    const s = await scenario(protocol);
    const [id] = s.followers() as [string];
    await s.wipe(id);
    const { started } = s.startInBackground(id);
    await s.advance(100);
    s.faults.jumpMs[id] = 2_000;
    await s.run(started);
    expect(await s.run(s.member(id).call.add(1))).toBe(1);
  });

  test('a disk that was replaced cannot return', async () => {
    const s = await scenario(protocol);
    const [id] = s.followers() as [string];
    await s.run(s.crash(id));
    await s.run(s.start('elsewhere', { id }));
    await s.run(s.crash('elsewhere'));
    await expect(s.run(s.start(id))).rejects.toMatchObject({ code: 'removed' });
  });

  test('after a start without the volumes, the error for an original disk names a remedy that keeps the data', async () => {
    const s = await scenario(protocol);
    await s.run(s.member('n1').call.add(20));
    await s.run(Promise.all(IDS.map((id) => s.crash(id))));

    const members = Object.fromEntries(IDS.map((id) => [id, `unmounted-${id}`]));
    await s.run(Promise.all(IDS.map((id) => s.start(members[id], { id, members }))));
    await s.run(s.crash(members.n1));
    const error = await s.run(s.start('n1', { members: { ...members, n1: 'n1' } })).catch((reason) => reason);
    expect(error).toMatchObject({ code: 'removed' });
    expect(error.message).toMatch(/without their volumes.*on their original directories.*Otherwise.*directory aside/);

    await s.run(Promise.all(IDS.map((id) => s.crash(members[id]))));
    await s.run(Promise.all(IDS.map((id) => s.start(id))));
    expect(await s.run(s.member('n1').call.add(1))).toBe(21);
  });
});
