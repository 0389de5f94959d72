import { expect, test } from 'vitest';
import { failure, virtualCluster } from './cluster.ts';

const LOWERED = { nodeOptions: { maxValueBytes: 100 } };
const [A, B] = ['a'.repeat(5_000), 'b'.repeat(5_000)];
const KEYS = ['plain', 'seen', 'lock'];

/** Stores large values under every rule that has values, and then lowers `maxValueBytes` on all members. */
async function loweredStore() {
  const store = await virtualCluster({
    prefixes: { seen: 'last-write-wins', lock: 'linearizable', tags: 'set', profile: 'map' },
  });
  const { cluster, run, member } = store;
  for (const key of KEYS) await run(member('n1').put(key, A));
  for (const value of [A, B]) {
    await run(member('n1').getSet('tags').add(value));
    await run(member('n1').getMap('profile').set(value[0], value));
  }
  for (const id of ['n1', 'n2', 'n3']) await run(cluster.restart(id, LOWERED));
  return store;
}

test('Q17: a replaced disk and a new member receive values above a lowered maxValueBytes', async () => {
  const { cluster, run, member } = await loweredStore();
  await run(cluster.wipe('n3'));
  await run(cluster.restart('n3', LOWERED));
  await run(Promise.all([cluster.restart('n4', LOWERED), member('n1').members.add('n4', 'n4')]));
  await run(member('n2').members.remove('n1'));

  for (const id of ['n3', 'n4']) expect(new Set(member(id).node.keys())).toEqual(new Set([...KEYS, 'tags', 'profile']));
  for (const key of KEYS) expect(await run(member('n4').get(key))).toBe(A);
});

test('values, elements and fields above a lowered maxValueBytes can be removed, but not added', async () => {
  const { run, member } = await loweredStore();
  const db = member('n2');
  const [tags, profile] = [db.getSet('tags'), db.getMap('profile')];
  for (const key of KEYS) {
    await run(db.delete(key));
    expect(await run(db.get(key))).toBeUndefined();
  }
  await run(tags.remove(A));
  await run(profile.remove('a'));
  expect([await run(tags.get()), await run(profile.get())]).toEqual([[B], { b: B }]);

  const tooLarge = failure('NotApplied', 'too-large', 'maxValueBytes');
  await expect(run(db.put('seen', A))).rejects.toMatchObject(tooLarge);
  await expect(run(tags.add(A))).rejects.toMatchObject(tooLarge);
  // The first byte of a plain value must not be mistaken for the tag of a removal.
  for (const byte of [0, 1, 2]) {
    await expect(db.node.put('seen', new Uint8Array(101).fill(byte))).rejects.toThrow('at most 100 bytes');
  }
});
