/** A failed command changes nothing throughout the life of a cluster, and large scans do not end a member's process. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { ManualClock } from '@dsys/core/driver';
import { defineService } from '@dsys/core/service';
import { FormatRange } from '@dsys/core/service/internal';
import * as paxos from '@dsys/paxos/service-testing';
import * as pbft from '@dsys/pbft/service-testing';
import * as raft from '@dsys/raft/service-testing';
import { describe, expect, onTestFinished, test } from 'vitest';
import { PAYMENTS } from './payments.ts';
import { virtualTime } from './virtual-cluster.ts';

const PROTOCOLS = { Raft: raft, 'Multi-Paxos': paxos, PBFT: pbft };

async function start(protocol: string, options: object) {
  const clock = new ManualClock(1_000_000);
  const { run, advance } = virtualTime(clock, []);
  const problems: string[] = [];
  const log = (level: string, message: string) => level === 'error' && problems.push(message);
  const cluster = await run(PROTOCOLS[protocol].testCluster({ ...PAYMENTS, clock, log, ...options }));
  onTestFinished(() => run(cluster.close()));
  const db = await run(cluster.connect());
  const ids = protocol === 'PBFT' ? ['n1', 'n2', 'n3', 'n4'] : ['n1', 'n2', 'n3'];

  /** Makes a payment fail, repeats it, and compares the payments of all members. */
  async function expectRetryToWork(id: string, earlier: readonly string[]): Promise<void> {
    await expect(run(db.call.pay(id, 30))).rejects.toThrow('overdrawn');
    await run(db.query.peek(id));
    expect(await run(db.call.pay(id, 0))).toBe('paid');
    await advance(2_000);
    expect(ids.map((member) => cluster.stateOf(member).paid.ids)).toEqual(ids.map(() => [...earlier, id]));
    expect(problems).toEqual([]);
  }
  return { cluster, db, ids, run, advance, expectRetryToWork };
}

describe.each(['Raft', 'Multi-Paxos'])('on %s, a failed command changes no instance', (protocol) => {
  test('from the rise of the level, and after a replay, a snapshot, an empty disk, a repair and a migration', async () => {
    const { cluster, db, ids, run, advance, expectRetryToWork } = await start(protocol, {
      checkIntervalMs: 200,
      maxFormatLevel: new FormatRange(7),
    });
    await expect(run(db.call.pay('old', 30))).rejects.toThrow('overdrawn');
    for (const id of ids) await run(cluster.restart(id, { maxFormatLevel: new FormatRange(7, 8) }));
    await advance(5_000);
    await expectRetryToWork('a', ['old']);

    await run(cluster.restart('n1'));
    await run(cluster.member('n2').snapshot());
    await run(cluster.restart('n2'));
    await run(cluster.wipe('n3'));
    await run(cluster.restart('n3'));
    await expectRetryToWork('b', ['old', 'a']);

    await run(cluster.member('n1').repair({ from: 'n1' }));
    await expectRetryToWork('c', ['old', 'a', 'b']);

    const migrate = (state) => state.paid.ids.push('migrated') && state;
    const next = defineService({ ...PAYMENTS, stateVersion: 2, previous: defineService(PAYMENTS), migrate });
    for (const id of ids) await run(cluster.restart(id, next));
    await advance(5_000);
    await expectRetryToWork('d', ['old', 'a', 'b', 'c', 'migrated']);
  });
});

test('on PBFT, a failed command changes no instance from the rise of the version, and after a replay', async () => {
  const { cluster, db, ids, run, advance, expectRetryToWork } = await start('PBFT', {
    accept: () => true,
    maxFormatVersion: new FormatRange(5),
  });
  await expect(run(db.call.pay('old', 30))).rejects.toThrow('overdrawn');
  for (const id of ids.toReversed()) await run(cluster.restart(id, { maxFormatVersion: 6 }));
  await advance(20_000);
  await expectRetryToWork('a', ['old']);

  await run(cluster.restart('n3'));
  await expectRetryToWork('b', ['old', 'a']);
});

describe('in a heap of 96 MiB', () => {
  /** Runs a script in a new process, with the built packages, and returns its output. */
  async function outputOf(script: string): Promise<string> {
    const flags = ['--max-old-space-size=96', '--max-semi-space-size=2', '--input-type=module'];
    const options = { cwd: import.meta.dirname, env: { ...process.env, NODE_OPTIONS: '' } };
    return (await promisify(execFile)(process.execPath, [...flags, '-e', script], options)).stdout;
  }

  test.each([7, 8])('a command at level %i changes 50,000 small sets', { timeout: 300_000 }, async (level) => {
    const output = await outputOf(`
      import { FormatRange } from '@dsys/core/service/internal';
      import { testCluster } from '@dsys/raft/service-testing';
      const cluster = await testCluster({ members: ['n1'], maxFormatLevel: new FormatRange(${level}), timeoutMs: 300_000, log() {}, state: [], commands: {
        add(sets) { for (let i = 0; i < 2_000; i++) sets.push(new Set([0])); },
        remove: (sets) => sets.filter((set) => set.delete(0)).length,
      } });
      for (let i = 0; i < 25; i++) await cluster.member('n1').call.add();
      console.log(String(await cluster.member('n1').call.remove()));
      await cluster.close();`);
    expect(output).toBe('50000\n');
  });

  test('a query that would exhaust it fails each time, and works with original()', { timeout: 300_000 }, async () => {
    const output = await outputOf(`
      import { original } from '@dsys/raft/service';
      import { testCluster } from '@dsys/raft/service-testing';
      const count = (records) => records.filter(({ n }) => n === 0).length;
      const cluster = await testCluster({ members: ['n1'], checkIntervalMs: 0, timeoutMs: 300_000, log() {}, state: [],
        commands: { add(records) { for (let n = 0; n < 10_000; n++) records.push({ n }); } },
        queries: { slow: count, fast: (records) => count(original(records)) },
      });
      const db = cluster.member('n1');
      for (let i = 0; i < 70; i++) await db.call.add();
      for (const name of ['slow', 'slow', 'fast']) console.log(await db.query[name]().then(String, ({ message }) => message));
      await cluster.close();`);
    const refusal = expect.stringMatching(/would exhaust the heap\. Scan original\(part\)/);
    expect(output.split('\n')).toEqual([refusal, refusal, '70', '']);
  });
});
