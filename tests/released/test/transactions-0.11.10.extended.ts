/**
 * In the latest release, a command that throws keeps its changes. Its logs must replay that way, although commands are
 * transactions after the rise to the newest format. From then on, the release must refuse the data.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { newFolder } from '@dsys/machine-kit';
import * as paxos from '@dsys/paxos/service';
import type { ClusterFile } from '@dsys/pbft/service';
import * as raft from '@dsys/raft/service';
import { describe, expect, onTestFinished, test } from 'vitest';
import { freeAddresses } from './addresses.js';
import { apis, type Version } from './apis.js';
import { extractCluster, frozenFile } from './archive.js';
import { FORMAT_LEVEL, FOUR, NO_TIMEOUT_MS, RELEASED_LEVEL, until } from './clusters-0.0.0-beta.js';
import { PROTOCOLS } from './clusters-0.1.0.js';
import { createLog } from './rolling-upgrade.js';
import { replicateOf } from './upgrade-tests.js';

interface Seats {
  readonly held: Map<string, { readonly by: string }>;
  refusals: number;
}

const SEATS = {
  state: { held: new Map(), refusals: 0 } as Seats,
  commands: {
    hold(state: Seats, by: string, seats: string[]): void {
      for (const seat of seats) {
        if (state.held.has(seat)) {
          state.refusals++;
          throw new Error(`${seat} is taken`);
        }
        state.held.set(seat, { by });
      }
    },
  },
  queries: { summary: ({ held, refusals }: Seats) => `${[...held.keys()]} ${refusals}` },
};

interface Handle {
  readonly call: { hold(by: string, seats: string[]): Promise<unknown> };
  readonly query: { summary(): Promise<string> };
}

/** The summary after `book`, with the seats that the refused calls have left held. */
const BOOKED = 'a1,a2,a3,a4 2';

async function book({ call }: Handle): Promise<void> {
  await call.hold('ada', ['a1']);
  await expect(call.hold('bob', ['a2', 'a1'])).rejects.toThrow('a1 is taken');
  await expect(call.hold('cy', ['a3', 'a4', 'a2'])).rejects.toThrow('a2 is taken');
}

async function expectTransactions({ call, query }: Handle): Promise<void> {
  await expect(call.hold('di', ['a5', 'a1'])).rejects.toThrow('a1 is taken');
  expect(await query.summary()).toBe(BOOKED);
}

function closedLater<T extends { close(): Promise<void> }>(resource: T): T {
  onTestFinished(() => resource.close());
  return resource;
}

/** Stops a member without the snapshot that `close()` takes, so that its next start replays the whole log. */
async function stopAbruptly(member: { readonly node: { close(): Promise<void> }; close(): Promise<void> }) {
  await member.node.close();
  await member.close();
}

describe.each(PROTOCOLS)('replicate() on %s', (protocol) => {
  async function setUp() {
    const [dir, members] = [newFolder('released-transactions-'), await freeAddresses(['n1'])];
    const common = { ...SEATS, name: 'seats', id: 'n1', dir, members, create: 'if-all-empty', log() {} } as const;
    const start = (version: Version, options = {}) =>
      replicateOf(apis[version], protocol)({ ...common, ...options, timeoutMs: NO_TIMEOUT_MS }).then(closedLater);
    const replay = () => ({ raft, paxos })[protocol].replayData({ path: dir, definition: SEATS });
    await createLog('released', dir);
    return { dir, start, replay };
  }

  test("the release's log replays to its checksums, and later commands are transactions", async () => {
    const { start, replay } = await setUp();
    const replayed = { state: { refusals: 2 }, commands: 1, unverifiedCommands: 0 };
    const released = await start('released');
    await book(released);
    await released.checkState();
    await stopAbruptly(released);
    expect(await replay()).toMatchObject(replayed);

    // A sole member whose replay differs from a recorded checksum refuses to start.
    const current = await start('current');
    expect(await current.query.summary()).toBe(BOOKED);
    await expectTransactions(current);
    await current.checkState();
    await stopAbruptly(current);

    // The log now has failed commands from before and after the rise.
    expect(await replay()).toMatchObject(replayed);
    expect(await (await start('current')).query.summary()).toBe(BOOKED);
  });

  test('the release replays a log that the current code has written at its level', async () => {
    const { start } = await setUp();
    const current = await start('current', { maxFormatLevel: RELEASED_LEVEL });
    await book(current);
    await current.checkState();
    await stopAbruptly(current);

    expect(await (await start('released')).query.summary()).toBe(BOOKED);
  });

  test.each(['log', 'snapshot'])('after the rise, the release refuses the %s, and leaves it intact', async (form) => {
    const { dir, start } = await setUp();
    const current = await start('current');
    await current.call.hold('ada', ['a1']);
    await (form === 'log' ? stopAbruptly(current) : current.close());

    await expect(start('released')).rejects.toThrow(
      `format level ${FORMAT_LEVEL}, but this release supports only levels up to ${RELEASED_LEVEL}`,
    );
    // The release may reject its start before it has unlocked the directory.
    await until(() => !existsSync(join(dir, 'lock')));
    expect(await (await start('current')).query.summary()).toBe('a1 0');
  });
});

test.each([
  ['log', 64, 'The log has records of version 5 that this release cannot read'],
  ['checkpoint', 2, 'version at byte 1: expected 4, found 5'],
])("PBFT opens the release's %s, and the release refuses it after the rise", async (_, checkpointSlots, refusal) => {
  const [folder, addresses] = [newFolder('released-transactions-'), await freeAddresses(FOUR)];
  await extractCluster('0.5.0', 'pbft-unused', folder);
  for (const id of FOUR) await createLog('released', join(folder, id, 'log'));
  const file = JSON.parse(`${frozenFile('0.5.0', 'pbft-unused/cluster.json')}`) as ClusterFile;
  const replicas = file.replicas.map((replica) => ({ ...replica, address: addresses[replica.id]! }));
  const common = (name: string) => ({
    cluster: { ...file, replicas, checkpointSlots },
    dir: join(folder, name),
    log() {},
  });
  const start = (version: Version, id: string) =>
    apis[version]
      .replicateOnPbft({ ...SEATS, ...common(id), accept: () => true, nodeOptions: { threads: 0 } })
      .then(closedLater);

  const released = await Promise.all(FOUR.map((id) => start('released', id)));
  const db = closedLater(
    await apis.current.connectToPbft<typeof SEATS>({ ...common('alice'), timeoutMs: NO_TIMEOUT_MS }),
  );
  await until(() => released.every(({ formatVersion }) => formatVersion === 4));
  await book(db);
  await Promise.all(released.map((member) => member.close()));

  // A member records its checksum when it closes, and stops if its replay differs.
  const current = await Promise.all(FOUR.map((id) => start('current', id)));
  await until(() => current.every(({ formatVersion }) => formatVersion === 5));
  await expectTransactions(db);
  for (let i = 0; i < 6; i++) expect(await db.query.summary()).toBe(BOOKED);
  for (const member of current) expect(member.health().live, member.id).toBe(true);

  await current[3]!.close();
  await expect(start('released', 'n4')).rejects.toThrow(refusal);
  await start('current', 'n4');
  await current[2]!.close();
  await expectTransactions(db);
});
