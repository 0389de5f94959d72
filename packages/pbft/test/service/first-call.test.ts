/** A new cluster runs no call below format version 6. One that has served a call never waits. */
import { NotApplied, OutcomeUnknown } from '@dsys/core/service';
import { FormatRange } from '@dsys/core/service/internal';
import { memoryNetwork, requestReply } from '@dsys/transport';
import { MemoryDisk, openMemory } from '@dsys/wal';
import { describe, expect, onTestFinished, test } from 'vitest';
import { Deployment, MEMBERS } from '../../sim/service/deployment.ts';
import { decodeReply, encodeReply, newClusterReason } from '../../src/clients/wire-format.ts';
import type { PbftCluster } from '../../src/cluster.ts';
import { GRACE_MS } from '../../src/service/first-call-gate.ts';
import { defineService } from '../../src/service/replicated/definition.ts';
import { encodeOperation } from '../../src/service/replicated/operation.ts';
import type { PbftMember } from '../../src/service/types.ts';
import { virtualTime } from './virtual-time.ts';

const counter = defineService({
  state: { count: 0 },
  commands: {
    add: (state, _note?: string) => ++state.count,
    addAndThrow(state): void {
      state.count++;
      throw new Error('refused');
    },
  },
  queries: { count: (state) => state.count },
});

const allBut = (id: string) => MEMBERS.filter((each) => each !== id);

/** A cluster whose log begins at version 3, as one on disk does. */
function newCluster(limits: Partial<PbftCluster> = {}) {
  const { clock, run, pass } = virtualTime(100);
  const deployment = new Deployment(limits, 3);
  const [peers, clients] = [memoryNetwork(), memoryNetwork()];
  const disks = new Map(MEMBERS.map((id) => [id, new MemoryDisk()]));
  const members = new Map<string, PbftMember>();
  const crashes = new Map<string, () => Promise<void>>();
  const warnings: string[] = [];
  onTestFinished(() => crash([...members.keys()]));

  /** @param heldVersion - Makes the members act like those of an older release, which serve at this version. */
  async function start(ids: readonly string[], heldVersion?: number): Promise<void> {
    const maxFormatVersion = heldVersion && new FormatRange(heldVersion);
    for (const id of ids) {
      const [transport, storage] = [peers.join(id), openMemory(disks.get(id))];
      const log = (level: string, message: string) => void (level === 'warn' && warnings.push(`${id}: ${message}`));
      const machine = { transport, clientTransport: clients.join(id), storage, clock };
      const member = await run(deployment.start(machine, { ...counter, maxFormatVersion, log }));
      members.set(id, member);
      crashes.set(id, async () => {
        const disconnected = transport.close();
        storage.crash();
        await Promise.allSettled([disconnected, member.close()]);
      });
    }
  }

  async function crash(ids: readonly string[]): Promise<void> {
    for (const id of ids) {
      members.delete(id);
      deployment.consents.delete(id);
    }
    await run(Promise.all(ids.map((id) => crashes.get(id)!())));
  }

  function connect(name = 'c1') {
    const db = deployment.connect<typeof counter.commands, typeof counter.queries>(clients.join(name), clock);
    onTestFinished(() => run(db.close()));
    return db;
  }

  /** Returns a function that sends n1 one request of the client c1. */
  function connectRaw() {
    const calls = requestReply(clients.join('c1'), { boot: 1 });
    onTestFinished(() => calls.close());
    const { signal } = new AbortController();
    const operation = encodeOperation('commands', 'add', []);
    return async (timestamp: number) =>
      decodeReply(await run(calls.request('n1', deployment.signed(operation, timestamp), { signal })));
  }

  const versions = () => Array.from(members.values(), ({ formatVersion }) => formatVersion);
  return { clock, run, pass, deployment, clients, members, warnings, start, crash, connect, connectRaw, versions };
}

describe.each(MEMBERS)('without the founder %s', (absent) => {
  const named = expect.stringContaining(`needs format version 6, but it lacks the consent of ${absent}.`);

  test('calls are not applied and health names it, and once it starts, a failed command changes nothing', async () => {
    const { start, connect, run, members, versions } = newCluster();
    await start(allBut(absent));
    const db = connect();
    const error = await run(db.with({ timeoutMs: 700 }).call.addAndThrow()).catch((thrown: unknown) => thrown);
    expect(error).toBeInstanceOf(NotApplied);
    expect(error).toMatchObject({ code: 'timeout', message: named });
    for (const member of members.values()) {
      const reasons = [{ code: 'format-upgrade-pending', detail: named }];
      expect(member.health()).toEqual({ live: true, ready: false, reasons, warnings: [] });
    }

    await start([absent]);
    await expect(run(db.call.addAndThrow())).rejects.toThrow('refused');
    expect([await run(db.query.count()), versions()]).toEqual([0, [6, 6, 6, 6]]);
    expect(Array.from(members.values(), (member) => member.health().ready)).toEqual([true, true, true, true]);
  });

  test('after it has crashed before the upgrade, the first call waits for its restart', async () => {
    const { deployment, start, crash, connect, run, pass } = newCluster();
    deployment.isConsentGiven = false;
    await start(MEMBERS);
    await crash([absent]);
    deployment.isConsentGiven = true;

    const db = connect();
    const call = db.call.addAndThrow().catch((error: Error) => error.message);
    await pass(2 * GRACE_MS);
    await start([absent]);
    expect(await run(call)).toContain('refused');
    expect(await run(db.query.count())).toBe(0);
  });

  test('after it has crashed following the upgrade, the others run the first call as a transaction', async () => {
    const { start, crash, connect, run, pass } = newCluster();
    await start(MEMBERS);
    await pass(100);
    await crash([absent]);

    const db = connect();
    await expect(run(db.call.addAndThrow())).rejects.toThrow('refused');
    expect(await run(db.query.count())).toBe(0);
  });

  test.each([
    [3, 'its log', 128],
    [3, 'a snapshot', 1],
    [5, 'its log', 128],
    [5, 'a snapshot', 1],
  ])('a restarted cluster at version %i serves if its only call is in %s', async (version, _, checkpointSlots) => {
    const { start, crash, connect, run, members, versions } = newCluster({ checkpointSlots });
    await start(MEMBERS, version);
    await run(connect().call.add());
    await crash(MEMBERS);

    await start(allBut(absent));
    expect([await run(connect('c2').call.add()), versions()]).toEqual([2, [version, version, version]]);
    for (const member of members.values()) {
      expect(member.health()).toMatchObject({ ready: true, warnings: [{ code: 'format-upgrade-pending' }] });
    }
  });
});

test('a member that restarts alone finds the only call in its log, before its peers commit it again', async () => {
  const { start, crash, connect, run, members } = newCluster();
  await start(MEMBERS, 3);
  await run(connect().call.add());
  await crash(MEMBERS);
  await start(['n2']);
  expect(members.get('n2')!.health().reasons).toEqual([]);
});

test('a cluster at version 4 that has served only a query keeps serving, also after later checkpoints', async () => {
  const { start, crash, connect, run } = newCluster({ checkpointSlots: 4 });
  await start(MEMBERS, 4);
  await run(connect().query.count());
  await crash(MEMBERS);

  await start(allBut('n4'));
  const db = connect('c2');
  for (let i = 0; i < 6; i++) expect(await run(db.query.count())).toBe(0);
});

test('a probe in the log does not count as a call', async () => {
  const { start, crash, connectRaw, members } = newCluster();
  await start(MEMBERS, 3);
  expect(await connectRaw()(0)).toMatchObject({ type: 'result' });
  await crash(MEMBERS);
  await start(allBut('n4'));
  expect(members.get('n1')!.health().ready).toBe(false);
});

test('the first call does not wait out the backoff of the upgrade', async () => {
  const { clock, deployment, start, connect, run, pass, versions } = newCluster();
  deployment.isConsentGiven = false;
  await start(MEMBERS);
  await pass(7_000);

  deployment.isConsentGiven = true;
  const startMs = clock.now();
  await run(connect().call.add());
  expect(clock.now() - startMs).toBeLessThan(500);
  expect(versions()).toEqual([6, 6, 6, 6]);
});

test.each([3, 4, 5])('one founder that allows only version %i does not end the wait of the others', async (version) => {
  const { start, connect, run, members } = newCluster();
  await start(['n1'], version);
  await start(allBut('n1'));
  const call = run(connect().with({ timeoutMs: 3_000 }).call.addAndThrow());
  await expect(call).rejects.toThrow(/n2, n3, n4: .* lacks the consent of n1\./);
  expect(Array.from(members.values(), (member) => member.health().ready)).toEqual([true, false, false, false]);
});

test('a probe is deferred for the grace period and then refused, but a signed call is never refused', async () => {
  const { start, connectRaw, pass, warnings } = newCluster();
  await start(allBut('n4'));
  await pass(2 * GRACE_MS);
  const send = connectRaw();

  const types: string[] = [];
  for (let i = 0; i < 4; i++) {
    types.push((await send(0)).type);
    await pass(GRACE_MS / 2);
  }
  expect(types).toEqual(['later', 'later', 'refused', 'refused']);
  expect(await send(1)).toMatchObject({ type: 'later', reason: expect.stringContaining('consent of n4') });
  expect(warnings).toEqual(['n1: the new cluster refuses calls']);

  await pass(GRACE_MS + 100);
  expect((await send(0)).type).toBe('later');
});

test('a probe is not refused while all members consent and the upgrade is being ordered', async () => {
  const { start, crash, deployment, connectRaw, pass } = newCluster();
  deployment.isConsentGiven = false;
  await start(MEMBERS);
  const consents = [...deployment.consents];
  await crash(['n3', 'n4']);
  for (const [id, consent] of consents) deployment.consents.set(id, consent);
  deployment.isConsentGiven = true;

  const send = connectRaw();
  for (let i = 0; i < 3; i++) {
    await send(0);
    await pass(GRACE_MS / 2);
  }
  expect(await send(0)).toMatchObject({ type: 'later', reason: expect.stringContaining('is being ordered') });

  await pass(3_000);
  expect(await send(0)).toMatchObject({ reason: expect.stringContaining('does not order requests') });
});

test('a signed call that waiting members defer has an unknown outcome, and its error names the member', async () => {
  const { start, crash, connect, run, clients } = newCluster();
  await start(allBut('n4'), 3);
  const db = connect();
  // The client's probe is answered, but its call, which is much larger, never arrives.
  clients.lose(({ from, frame }) => from === 'c1' && frame.length > 1_000);
  await run(db.with({ timeoutMs: 300 }).call.add('x'.repeat(2_000))).catch(() => undefined);
  await crash(allBut('n4'));

  await start(allBut('n4'));
  const error = await run(db.with({ timeoutMs: 1_000 }).call.add()).catch((thrown: unknown) => thrown);
  expect(error).toBeInstanceOf(OutcomeUnknown);
  expect(error).toMatchObject({ message: expect.stringContaining('lacks the consent of n4') });
});

test('the calls that wait behind others name the missing member too', async () => {
  const { start, connect, run } = newCluster();
  await start(allBut('n4'));
  const db = connect();
  for (let i = 0; i < 64; i++) db.call.add().catch(() => undefined);
  await expect(run(db.with({ timeoutMs: 300 }).call.add())).rejects.toThrow(/behind earlier calls.* consent of n4/);
});

test('a later outage is not explained by the wait that has ended', async () => {
  const { start, crash, connect, run } = newCluster();
  await start(allBut('n4'));
  const db = connect();
  await expect(run(db.with({ timeoutMs: 1_000 }).call.add())).rejects.toThrow('consent of n4');
  await crash(['n2', 'n3']);
  await start(['n4', 'n2', 'n3']);
  await run(db.call.add());
  await crash(MEMBERS);
  await expect(run(db.with({ timeoutMs: 300 }).call.add())).rejects.toThrow('too few replicas');
});

test('a requestBytes that is too small for the upgrade is named as the obstacle', async () => {
  const { start, connect, run } = newCluster({ requestBytes: 256 });
  await start(MEMBERS);
  await expect(run(connect().with({ timeoutMs: 1_000 }).call.add())).rejects.toThrow('requestBytes of at least 257');
});

test('a reason that names many members still fits a reply', () => {
  const reason = newClusterReason('€😀'.repeat(1_000));
  expect(decodeReply(encodeReply({ type: 'refused', view: 0, reason }))).toMatchObject({ reason });
});
