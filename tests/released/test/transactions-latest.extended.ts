/**
 * The rules of transactions depend on the format level. At the latest release's level, the current code must follow that
 * release's rules, also for commands that depend on their details.
 */
import { join } from 'node:path';
import { newFolder } from '@dsys/machine-kit';
import { describe, expect, onTestFinished, test } from 'vitest';
import { freeAddresses } from './addresses.ts';
import { apis, type Version } from './apis.ts';
import { frozenFile } from './archive.ts';
import { FOUR, NO_TIMEOUT_MS, THREE, until } from './clusters-0.0.0-beta.ts';
import { PROTOCOLS, toJson } from './clusters-0.1.0.ts';
import { callEdgeCases, edgeCases } from './clusters-0.12.0.ts';
import { DIARY, temporalValues } from './clusters-0.13.0.ts';
import { FORMAT_LEVEL } from './levels.ts';
import { LATEST, RELEASED_LEVEL, RELEASED_PBFT_VERSION } from './releases.ts';
import { createLog } from './rolling-upgrade.ts';
import { stopAbruptly } from './stop-abruptly.ts';
import { prepareUnused, unusedClusterFile } from './unused-pbft.ts';
import { replicateOf } from './upgrade-tests.ts';

const outcomesOf = (sample: string): string[] => JSON.parse(`${frozenFile(LATEST, `${sample}/outcomes.json`)}`);

/** Returns the contents that the release recorded, apart from those that depend on the time. */
function contentsOf(sample: string): object {
  const { seen: _, ...contents } = JSON.parse(`${frozenFile(LATEST, `${sample}/contents.json`)}`);
  return contents;
}

/** Whether each call failed. A member may add advice to the text of an error. */
const failuresIn = (outcomes: readonly string[]): string[] =>
  outcomes.map((text) => text.replace(/(Failed):.*/s, '$1'));

function closedLater<T extends { close(): Promise<void> }>(resource: T): T {
  onTestFinished(() => resource.close());
  return resource;
}

describe.each(PROTOCOLS)('replicate() on %s', (protocol) => {
  const sample = `${protocol}-edge-cases-level-${RELEASED_LEVEL}`;
  const expected = failuresIn(outcomesOf(sample));

  async function setUp(ids: readonly string[]) {
    const [folder, members] = [newFolder('released-transactions-'), await freeAddresses(ids)];
    for (const id of ids) await createLog('released', join(folder, id));

    const common = { name: 'edges', members, create: 'if-all-empty', timeoutMs: NO_TIMEOUT_MS, log() {} } as const;
    function start(id: string, version: Version, options = {}) {
      const own = { ...edgeCases(apis[version]), id, dir: join(folder, id) };
      return replicateOf(apis[version], protocol)({ ...common, ...own, ...options }).then(closedLater);
    }
    return { start };
  }

  test.each([
    ['current', 'released', 'released'],
    ['released', 'current', 'current'],
  ] as const)("founders that are %s, %s and %s serve by the release's rules, and agree", async (...versions) => {
    const { start } = await setUp(THREE);
    const members = await Promise.all(THREE.map((id, i) => start(id, versions[i]!)));
    const n1 = members[0]!;

    expect(failuresIn(await callEdgeCases(n1.call))).toEqual(expected);
    for (const member of members) await member.checkState();
    const contents = await n1.query.contents();
    expect(contents).toMatchObject(contentsOf(sample));
    for (const member of members) {
      expect(await member.query.contents(), member.id).toEqual(contents);
      expect(member.status().formatLevel.active, member.id).toBe(RELEASED_LEVEL);
    }
  });

  test('members of both versions read the Temporal values that the other has stored', async () => {
    const { start } = await setUp(THREE);
    const startWith = (id: string, version: Version) => start(id, version, { ...DIARY, types: {} });
    const members = await Promise.all(THREE.map((id) => startWith(id, id === 'n3' ? 'released' : 'current')));

    for (const { call } of members) expect(toJson(await call.note(temporalValues()))).toEqual(toJson(temporalValues()));

    const entries = toJson(await members[0]!.query.entries());
    for (const member of members) {
      await member.checkState();
      expect(toJson(await member.query.entries()), member.id).toEqual(entries);
    }
  });

  test('a cluster with one founder of the release keeps its state when that is upgraded', async () => {
    const { start } = await setUp(THREE);
    const [n1, n2, released] = await Promise.all([
      start('n1', 'current'),
      start('n2', 'current'),
      start('n3', 'released'),
    ]);
    await callEdgeCases(released.call);
    const contents = await released.query.contents();

    await stopAbruptly(released);
    const n3 = await start('n3', 'current');
    await until(() => [n1, n2, n3].every((member) => member.status().formatLevel.active === FORMAT_LEVEL));
    await n3.checkState();
    for (const member of [n1, n2, n3]) expect(await member.query.contents(), member.id).toEqual(contents);
  });

  // The current code has no newer level. Once it has, hold the level here, and test that the release refuses the new one.
  test.each(['log', 'snapshot'])('the release reads a %s that the current code has written', async (form) => {
    const { start } = await setUp(['n1']);
    const current = await start('n1', 'current');
    expect(failuresIn(await callEdgeCases(current.call))).toEqual(expected);
    const contents = await current.query.contents();
    await current.checkState();
    await (form === 'log' ? stopAbruptly(current) : current.close());

    // A sole member whose replay differs from a recorded checksum refuses to start.
    expect(await (await start('n1', 'released')).query.contents()).toEqual(contents);
  });
});

describe('PBFT', () => {
  async function setUp(checkpointSlots: number) {
    const folder = newFolder('released-transactions-');
    await prepareUnused(folder);

    const cluster = unusedClusterFile(await freeAddresses(FOUR), checkpointSlots);
    const logged: string[] = [];
    const log = (_: string, message: string): void => void logged.push(message);
    const own = (name: string) => ({ cluster, dir: join(folder, name), log });
    function start(id: string, version: Version) {
      const options = { ...edgeCases(apis[version]), ...own(id), accept: () => true, nodeOptions: { threads: 0 } };
      return apis[version].replicateOnPbft(options).then(closedLater);
    }
    function connect(version: Version) {
      const options = { definition: edgeCases(apis[version]), ...own('alice'), timeoutMs: NO_TIMEOUT_MS };
      return apis[version].connectToPbft(options).then(closedLater);
    }
    return { connect, logged, start };
  }

  // With two members of each version, a checkpoint becomes stable only if both versions have the same state.
  test.each([
    ['current', 'released'],
    ['released', 'current'],
  ] as const)(
    "founders whose primary is %s serve a %s client by the release's rules, and agree",
    async (own, other) => {
      const { connect, start } = await setUp(4);
      const members = await Promise.all(FOUR.map((id, i) => start(id, i % 2 === 0 ? own : other)));
      const db = await connect(other);

      const sample = `pbft-edge-cases-version-${RELEASED_PBFT_VERSION}`;
      const expected = failuresIn(outcomesOf(sample));
      // The sample's last outcome is that of a query.
      expect(failuresIn(await callEdgeCases(db.call))).toEqual(expected.slice(0, -1));
      await db.query.changeInstancesInQuery('in a query');

      const slot = Math.max(...members.map(({ node }) => node.status().executed));
      await until(async () => {
        expect(await db.query.contents()).toMatchObject(contentsOf(sample));
        return members.every(({ node }) => node.status().stable >= slot);
      });
      for (const member of members) {
        expect([member.formatVersion, member.health().live], member.id).toEqual([RELEASED_PBFT_VERSION, true]);
      }
    },
  );

  test("a new cluster runs the first call of the release's client only after its last member has started", async () => {
    const { connect, logged, start } = await setUp(64);
    await Promise.all(THREE.map((id) => start(id, 'current')));
    const db = await connect('released');
    const failing = expect(db.call.changeInstances('first', true)).rejects.toThrow('on purpose');
    await until(() => logged.includes('the new cluster refuses calls'));

    await start('n4', 'current');
    await failing;
    // Below version 6, the tally would have kept its change.
    expect(await db.query.contents()).toMatchObject({ tally: 0 });
  });

  // The current code has no newer version. Once it has, hold the version here, and test that the release refuses the new one.
  test.each([
    ['log', 64],
    ['checkpoint', 2],
  ])('the release reads a %s that the current code has written', async (_, checkpointSlots) => {
    const { connect, start } = await setUp(checkpointSlots);
    const members = await Promise.all(FOUR.map((id) => start(id, 'current')));
    const db = await connect('released');
    for (let i = 0; i < 6; i++) await db.call.deposit(1, false);

    for (const member of members) await member.close();
    await Promise.all(FOUR.map((id) => start(id, 'released')));
    expect(await db.query.contents()).toMatchObject({ account: { balance: 6 } });
  });
});
