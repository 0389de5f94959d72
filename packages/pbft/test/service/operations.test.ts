/** Backups, and the remedies that messages name. */
import { buffer } from 'node:stream/consumers';
import { FormatRange } from '@dsys/core/service/internal';
import { expect, onTestFinished, test } from 'vitest';
import { logEvent } from '../../src/driver/event-log.ts';
import { type PbftTestClusterOptions, testCluster } from '../../src/entry-points/service-testing.ts';
import { OUTVOTED_REMEDY, STORED_CONSTANT_REMEDY } from '../../src/service/remedies.ts';
import { defineService } from '../../src/service/replicated/definition.ts';
import { virtualTime } from './virtual-time.ts';

const MEMBERS = ['n1', 'n2', 'n3', 'n4'];

/** Each call has its own constant, as each process does. */
function loadModule({ copies = false } = {}) {
  const EMPTY = { cents: 0 };
  return defineService({
    state: {} as Record<string, typeof EMPTY>,
    commands: {
      open: (state, name: string) => (state[name] = copies ? structuredClone(EMPTY) : EMPTY),
      deposit: (state, name: string) => ++state[name]!.cents,
      large: () => new Uint8Array(2 ** 20),
    },
  });
}

async function start(options: Partial<PbftTestClusterOptions> = {}) {
  const { clock, run, pass } = virtualTime(100);
  const remedies: unknown[] = [];
  const log = (_level: string, _message: string, fields?: object) => void remedies.push(Object(fields).remedy);
  const cluster = await run(
    testCluster({ ...loadModule(), accept: () => true, clock, log, checkpointSlots: 2, ...options }),
  );
  onTestFinished(() => run(cluster.close()));
  const restart = (ids: string[], code = {}) =>
    run(Promise.all(ids.map((id) => cluster.restart(id, loadModule(code)))));
  await restart(MEMBERS);
  const db = await cluster.connect();
  async function open(...names: string[]) {
    for (const name of names) await run(db.call.open(name));
  }
  async function backUp(id: string) {
    const backup = await cluster.member(id).node.backup();
    return backup.outcome === 'backed-up' ? (await buffer(backup.bytes)).toString('latin1') : backup.outcome;
  }
  async function expectAgreement() {
    await open('y', 'z');
    await pass(4_000);
    for (const id of MEMBERS) {
      expect(cluster.member(id).health().reasons).toEqual([]);
      expect(cluster.stateOf(id)).toEqual(cluster.stateOf('n1'));
    }
  }
  return { cluster, db, clock, run, pass, remedies, restart, open, backUp, expectAgreement };
}

test.each(['n1', 'n4'])('a backup from the restarted %s has the writes that it missed', async (id) => {
  const { cluster, run, restart, open, backUp } = await start();
  await open('a', 'b');
  await run(backUp(id));
  await run(cluster.crash(id));
  await open('c', 'd', 'missed');
  cluster.partition(id);
  await restart([id]);
  const backup = backUp(id);
  cluster.heal();
  expect(await run(backup)).toContain('missed');
});

test('a backup waits for a quorum, and takes less than 4 s in an idle cluster with a member down', async () => {
  const { cluster, clock, run, pass, open, backUp } = await start();
  await open('first');
  cluster.partition('n4');
  for (const _ of ['between checkpoints', 'at a checkpoint']) {
    const startMs = clock.now();
    expect(await run(backUp('n2'))).toContain('first');
    expect(clock.now() - startMs).toBeLessThan(4_000);
  }
  await open('missed');
  const backup = backUp('n4');
  await pass(1_000);
  cluster.heal();
  expect(await run(backup)).toContain('missed');
});

test('a backup completes while calls continue', async () => {
  const { pass, open, backUp } = await start();
  await open('first');
  let text = '';
  void backUp('n2').then((backup) => (text = backup));
  for (let i = 0; i < 4; i++) await open('next').then(() => pass(200));
  expect(text).toContain('first');
});

test('a stored constant that is never changed is harmless across restarts', async () => {
  const { restart, open, expectAgreement } = await start();
  await open('a', 'b', 'c');
  await restart(['n3', 'n4']);
  await expectAgreement();
});

async function divergedAfterRestartOf(...ids: string[]) {
  const started = await start({ maxFormatVersion: new FormatRange(4) }); // From version 5, the state stores a copy.
  // A checkpoint between the two calls would replace the stored constant with a copy.
  do await started.open('a');
  while (started.cluster.member('n1').node.status().executed % 2 === 0);
  await started.run(started.db.call.deposit('a'));
  await started.open('p', 'q');
  await started.pass(500);
  await started.restart(ids);
  await started.open('b', 'c');
  await started.pass(500);
  return started;
}

test('the remedy for a changed constant repairs a service without a quorum', async () => {
  const { cluster, restart, expectAgreement } = await divergedAfterRestartOf('n3', 'n4');
  expect(cluster.member('n1').health().reasons[0]!.detail).toContain(STORED_CONSTANT_REMEDY);
  await restart(MEMBERS, { copies: true });
  await expectAgreement();
});

test('the remedy for a changed constant repairs an outvoted member', async () => {
  const { run, remedies, restart, open, backUp, expectAgreement } = await divergedAfterRestartOf('n4');
  expect(remedies).toContain(OUTVOTED_REMEDY);
  for (const name of ['d', 'e']) await open(name).then(() => run(backUp('n1')));
  await restart(MEMBERS, { copies: true });
  await expectAgreement();
});

test.each([3, 4] as const)(
  'at version %i, a command with too large a result reports that it was applied',
  async (version) => {
    const { db, run } = await start({ maxFormatVersion: new FormatRange(version) });
    await expect(run(db.call.large())).rejects.toMatchObject({
      code: 'command-failed',
      message: expect.stringContaining('large was applied'),
    });
  },
);

test('at version 5, a command with too large a result does not report that it was applied', async () => {
  const { db, run } = await start();
  await expect(run(db.call.large())).rejects.toThrow(/^large failed: the result has \d+ bytes.*Return less/);
});

test('expired requests cause a warning only if the replica is not catching up', () => {
  const levels: string[] = [];
  const event = { type: 'requestsExpired', client: 'c1', requests: 1 } as const;
  const slots = new Map([[9, { sequence: 9, decided: {} }]]);
  for (const lastExecuted of [1, 9])
    logEvent((level) => levels.push(level), { lastExecuted, slots, stableCheckpoint: null } as never, event);
  expect(levels).toEqual(['info', 'warn']);
});
