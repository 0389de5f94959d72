import { defineService } from '@dsys/core/service';
import { testCluster } from '@dsys/raft/service-testing';
import { expect, test } from 'vitest';
import { PROTOCOL_NAMES, scenario } from './scenario.ts';
import { virtualCluster } from './virtual-cluster.ts';

interface Link {
  next: Link | null;
  previous: Link | null;
}
type List = { head: Link | null };

function grow(list: List, count: number): void {
  for (let i = 0; i < count; i++) {
    const link = { next: list.head, previous: null };
    if (list.head !== null) list.head.previous = link;
    list.head = link;
  }
}

/** Counts the links whose successor points back to them. */
function lengthOf({ head }: List): number {
  let length = 0;
  for (let link = head; link !== null; link = link.next) if ((link.next?.previous ?? link) === link) length++;
  return length;
}

function listOf(count: number): List {
  const list = { head: null };
  grow(list, count);
  return list;
}

const linked = defineService({
  state: listOf(0),
  commands: { grow, whole: (list, _ignored?: unknown) => list },
  queries: { length: lengthOf },
});

async function survives(protocol: (typeof PROTOCOL_NAMES)[number], length: number): Promise<void> {
  const s = await scenario(protocol, { ...linked, ids: ['n1'], checkIntervalMs: 200 });
  await s.run(s.member('n1').as(linked).call.grow(length));
  await s.until(() => s.replica('n1').registry().checksums.length === 1);
  const options = await s.restore(await s.backUp('n1'), 'second');
  const next = { ...linked, stateVersion: 2, previous: linked, migrate: (list: List) => list };
  const db = await s.run(s.start('n1', { ...options, ...next }));
  await s.until(() => db.status().release!.active.stateVersion === 2);
  expect(lengthOf(await s.run(db.read((list) => list as never)))).toBe(length);
}

async function passesStrictChecks(length: number): Promise<void> {
  const { member, run } = await virtualCluster(testCluster, { ...linked, members: ['n1'], strict: true });
  await run(member('n1').as(linked).call.grow(length));
  expect(await run(member('n1').as(linked).query.length())).toBe(length);
}

test.each(PROTOCOL_NAMES)('on %s, a linked list is checked, backed up, restored, migrated and read', (protocol) =>
  survives(protocol, 600),
);

test('a linked list passes strict checks', () => passesStrictChecks(600));

test('a linked list of 100,000 survives a restore and a migration, and passes strict checks', {
  tags: 'extended',
}, async () => {
  await survives('Raft', 100_000);
  await passesStrictChecks(100_000);
});

test('a state and a result may be deep, but an argument may not', async () => {
  const s = await scenario('Raft', { ...linked, checkIntervalMs: 200 });
  const { call } = (await s.connect()).as(linked);
  await s.run(call.grow(600));
  await s.advance(500);
  expect(s.health('n1').warnings.map(({ code }) => code)).not.toContain('state-not-serializable');
  await s.run(s.member('n1').snapshot());
  expect(lengthOf(await s.run(call.whole()))).toBe(600);
  await expect(s.run(call.whole(listOf(600)))).rejects.toMatchObject({ code: 'bad-value' });
});

test('an initial state may be deep', async () => {
  const s = await scenario('Raft', { ...linked, state: listOf(600), ids: ['n1'] });
  const db = s.member('n1');
  expect(await s.run(db.as(linked).query.length())).toBe(600);
});
