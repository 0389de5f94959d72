/** Clusters that a fault of an earlier release has stopped or damaged recover with the current code. */

import { replayData } from '@dsys/raft/service';
import { describe, expect, test } from 'vitest';
import { FOUR, THREE, until } from './clusters-0.0.0-beta.ts';
import { PROTOCOLS, type Protocol, REPLICATE, valueOfEveryType } from './clusters-0.1.0.ts';
import { LIST, upTo } from './clusters-0.8.0.ts';
import { keeperWith, LINKED_LIST, type Link, PLAN, SHOP, signUpsWith } from './damaged-clusters.ts';
import { MIN_FORMAT_LEVEL } from './levels.ts';
import { type ReleasedData, useReleasedData } from './released-data.ts';
import { NAMES } from './standard-clusters.ts';

/** Returns a function that starts a member of three with this application. */
const starterOf =
  ({ closedLater, optionsOf }: ReleasedData, protocol: Protocol, application: object) =>
  (id: string) =>
    REPLICATE[protocol]({ ...application, ...optionsOf(NAMES[protocol], id, THREE), checkIntervalMs: 100 }).then(
      closedLater,
    );

const warningsOf = (member): string[] => member.health().warnings.map(({ code }) => code);

describe('0.1.0', () => {
  const data = useReleasedData('0.1.0');

  test('its checksums of many records, every type and a NaN with other bits match', async () => {
    await data.unpackCluster('checksums');
    const members = await Promise.all(THREE.map(starterOf(data, 'raft', keeperWith())));
    await members[0].call.computeNaN();
    await members[0].checkState();

    for (const member of members) {
      expect(await member.read(({ things }) => things.length)).toBe(4);
      expect(warningsOf(member)).toEqual([]);
    }
  });

  test('a replay that differs from its checksum only warns', async () => {
    await data.unpackCluster('checksums');
    const members = await Promise.all(THREE.map(starterOf(data, 'raft', keeperWith(0))));
    expect(warningsOf(members[2])).toContain('replay-mismatch');
    data.takeErrors(); // A member may also log the mismatch.
  });
});

describe('0.4.0', () => {
  const data = useReleasedData('0.4.0');

  test('a member that has diverged is excluded and repaired, and keeps its replaced state', async () => {
    await data.unpackCluster('diverged');
    const [n1, , n3] = await Promise.all(THREE.map(starterOf(data, 'raft', keeperWith())));
    await n1.call.keep('new');
    await until(() => warningsOf(n3).includes('state-replaced') && n3.health().ready);

    expect(await n3.read(({ things }) => things.slice(1))).toEqual(['once', 'new']);
    expect(data.takeErrors().filter((error) => error.includes('excluded'))).toEqual(['n3: excluded this member']);

    const [snapshot] = JSON.stringify(n3.health().warnings).match(/replaced-state-[\d-]+/)!;
    await n3.close();
    const { state } = await replayData({ path: data.dirOf('n3'), snapshot, definition: keeperWith() });
    expect(state.things.slice(1, 3)).toEqual(['once', 'once']);
  });

  test('a cluster whose linked records have stopped its snapshots compacts its log again, without n3', async () => {
    function lengthOf(list: Link): number {
      let length = 0;
      for (let link = list.next; link !== null; link = link.next) length++;
      return length;
    }
    await data.unpackCluster('linked-records');
    const start = starterOf(data, 'raft', LINKED_LIST);

    const members = await Promise.all([start('n1'), start('n2')]);
    await members[0].call.grow(1);
    const stuckIndex = members[0].node.status().appliedIndex;
    // A failed snapshot is retried at the first write after a pause.
    while (members.some(({ node }) => node.status().snapshotIndex <= stuckIndex)) await members[0].call.grow(0);
    expect(members.flatMap(warningsOf)).not.toContain('state-not-serializable');

    await members[1].close();
    for (const id of ['n2', 'n3']) expect(await (await start(id)).read(lengthOf), id).toBe(1_001);
    // A replay can trigger a snapshot before the format level has risen.
    expect(data.takeErrors().filter((error) => !error.includes('snapshot'))).toEqual([]);
  });
});

describe.each(PROTOCOLS)('0.5.0 on %s', (protocol) => {
  const data = useReleasedData('0.5.0');
  const plansOf = (members) => Promise.all(members.map((member) => member.read(({ plans }) => plans)));

  test('a member that is excluded for a shared constant serves again', async () => {
    await data.unpackCluster(`${protocol}-shared-constant`);
    const start = starterOf(data, protocol, signUpsWith());
    const members = await Promise.all(THREE.map(start));
    await until(() => members[2].health().ready);

    await members[0].call.signUp();
    await members[2].close();
    members[2] = await start('n3');
    await members[0].call.signUp();
    await members[2].checkState();

    expect(await plansOf(members)).toEqual(Array(3).fill(Array(5).fill(PLAN)));
    expect(data.takeErrors().filter((error) => /^n[12]: excluded/.test(error))).toEqual([]);
  });

  test('three different states are repaired from the chosen member', async () => {
    await data.unpackCluster(`${protocol}-three-states`);
    const members = await Promise.all(THREE.map(starterOf(data, protocol, signUpsWith())));
    await until(() => JSON.stringify(members[0].health().warnings).includes('repair({ from'));
    await expect(plansOf(members)).rejects.toMatchObject({ code: 'diverged' });

    await members[0].repair({ from: 'n2' });
    expect(await plansOf(members)).toEqual([[PLAN], [PLAN], [PLAN]]);
    data.takeErrors(); // The members log the difference.
  });

  test("a cluster that an error's text has stopped starts without n3, and agrees on its shared objects", async () => {
    await data.unpackCluster(`${protocol}-stopped-by-error`);
    const start = starterOf(data, protocol, SHOP);

    const [n1] = await Promise.all([start('n1'), start('n2')]);
    await expect(n1.call.sell('allocation failed')).rejects.toMatchObject({ name: 'CommandFailed' });
    expect(await n1.call.keepTwice('tea')).toBe(4);
    expect(n1.status().formatLevel.active).toBe(MIN_FORMAT_LEVEL);

    const n3 = await start('n3');
    const stored = [PLAN, valueOfEveryType()];
    expect(await n3.read((things) => things)).toEqual([stored, stored, 'tea', 'tea']);
    await n3.checkState();
  });
});

/** The release could not add a disk to a Multi-Paxos service after slot 2^26, and the failed join stayed registered. */
describe('0.7.0', () => {
  const { closedLater, optionsOf, recorded, unpackCluster } = useReleasedData('0.7.0');

  test.each([
    ['failed-replacement', THREE, 'voter'],
    ['failed-addition', FOUR, 'learner'],
  ])('a cluster with a %s regains the member', async (sample, ids, state) => {
    await unpackCluster(sample);
    const count = await recorded<number>(`${sample}/contents`);
    const joiner = ids.at(-1)!;
    const start = (id: string) => {
      const options = optionsOf(NAMES.paxos, id, id === joiner ? ids : THREE);
      return REPLICATE.paxos({ ...LIST, ...options, replaceDisk: true }).then(closedLater);
    };

    const [n1] = await Promise.all(ids.slice(0, -1).map(start));
    await n1.call.push(count);
    const joined = await start(joiner);
    expect(await joined.members.list()).toContainEqual(expect.objectContaining({ id: joiner, state }));

    await n1.close();
    await joined.call.push(count + 1);
    expect(await joined.read(({ items }) => items)).toEqual(upTo(count + 2));
  });
});
