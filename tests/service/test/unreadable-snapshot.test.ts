import { describe, expect, test, vi } from 'vitest';
import { PROTOCOL_NAMES, scenario } from './scenario.ts';

describe.each(PROTOCOL_NAMES)('%s', (protocol) => {
  const takenOn = (storage) => storage.disk.snapshots.list().flatMap(({ name }) => name.match(/^taken.*/) ?? []);

  /** A follower is down, and the leader has compacted the entries that it needs. */
  async function withFollowerBehind() {
    const s = await scenario(protocol, { checkIntervalMs: 0, nodeOptions: { keepBytes: 0, snapshotAfterBytes: null } });
    const [leader, behind, third] = [s.leader(), ...s.followers()];
    await s.run(s.crash(behind));
    for (let i = 0; i < 30; i++) await s.run(s.member(leader).call.add(1));
    await s.run(s.member(leader).snapshot());
    return { s, leader, behind, third, storage: s.storage(leader) };
  }

  test('a leader replaces its damaged snapshot, although it can commit nothing without the follower that needs it', async () => {
    const { s, leader, behind, third, storage } = await withFollowerBehind();
    const [damaged] = takenOn(storage);
    storage.disk.snapshots.damage(damaged);
    await s.run(s.crash(third));

    const follower = await s.run(s.start(behind));
    expect(await s.run(follower.call.add(1))).toBe(31);
    expect(takenOn(storage)).toEqual([expect.not.stringMatching(damaged)]);

    const restarted = await s.run(s.start(leader));
    expect(await s.run(restarted.query.count())).toBe(31);
  });

  test('if every read fails, new snapshots become rare, and the follower catches up once reads succeed', async () => {
    const { s, behind, storage } = await withFollowerBehind();
    const create = vi.spyOn(storage.snapshots, 'create');
    const read = vi.spyOn(storage.snapshots, 'read').mockImplementation(() => {
      throw new Error('EIO');
    });
    const follower = s.startInBackground(behind);
    await s.advance(6_000);
    expect(create).toHaveBeenCalledTimes(3);

    read.mockRestore();
    await s.run(follower.started);
    expect(takenOn(storage)).toHaveLength(1);
  });

  test('an excluded leader that withholds its snapshot does not try to replace it', async () => {
    const { s, leader, behind } = await withFollowerBehind();
    const { quarantine, node } = s.replica(leader);
    const events = [];
    node.on('snapshot', (event) => events.push(event));
    vi.spyOn(quarantine, 'isExcluded', 'get').mockReturnValue(true);
    s.startInBackground(behind);
    await s.until(() => s.logs.some((line) => line.includes('a snapshot could not be read')));
    await expect(s.backUp(leader)).rejects.toMatchObject({ code: 'diverged' });
    await s.advance(200);
    expect(events).toEqual([]);
  });

  test.each([/^taken/, /^service-identity\.\d/])(
    'a start on a damaged file %s advises replacing the disk',
    async (file) => {
      const { s, leader, storage } = await withFollowerBehind();
      const { snapshots } = storage.disk;
      const { name } = snapshots.list().find(({ name }) => file.test(name));
      snapshots.damage(name);
      await expect(s.run(s.start(leader))).rejects.toThrow(new RegExp(`${name}.*replace this node's disk`));
    },
  );

  test('after a backup has failed on a damaged snapshot, the next one succeeds', async () => {
    const s = await scenario(protocol, { ids: ['n1'], checkIntervalMs: 0 });
    await s.run(s.member('n1').call.add(7));
    await s.run(s.member('n1').snapshot());
    s.storage('n1').disk.snapshots.damage(takenOn(s.storage('n1'))[0]);
    await expect(s.backUp('n1')).rejects.toMatchObject({ code: 'snapshot-damaged' });

    const restored = await s.run(s.start('n1', await s.restore(await s.backUp('n1'), 'restored')));
    expect(await s.run(restored.query.count())).toBe(7);
  });
});
