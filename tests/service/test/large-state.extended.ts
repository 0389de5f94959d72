/** Long logs, a small heap and a real `kill -9`. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { newFolder } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import { expect, test } from 'vitest';
import { counter, PROTOCOLS, virtualCluster } from './virtual-cluster.ts';

const SLOW = { timeout: 300_000 };

/** Returns a function that runs a script in a new process, with the built package, a 128 MiB heap and the same directory. */
async function singleMember() {
  const members = { n1: `127.0.0.1:${await freePort()}` };
  const options = { name: 'large', id: 'n1', dir: newFolder('large-'), members, create: 'if-all-empty' };
  const prelude = `
    import { setTimeout as sleep } from 'node:timers/promises';
    import { replicate } from '@dsys/raft/service';
    const options = { ...${JSON.stringify(options)}, timeoutMs: ${SLOW.timeout}, checkIntervalMs: 100 };
    // An idle member appends only a check and its report.
    const checkAfter = async (db, index) => { while (db.node.status().appliedIndex < index + 2) await sleep(20); };`;
  const flags = ['--expose-gc', '--max-old-space-size=128', '--input-type=module'];
  const spawning = { ...SLOW, cwd: import.meta.dirname, env: { ...process.env, NODE_OPTIONS: '' } };
  return (script: string) => promisify(execFile)(process.execPath, [...flags, '-e', prelude + script], spawning);
}

test('a state of half the heap causes a warning, and is still checked, snapshotted and restored', SLOW, async () => {
  const run = await singleMember();
  const start = `
    const db = await replicate({ ...options, state: new Map(), commands: { grow(files, size) {
      for (let i = files.size; i < size; i++) files.set('/f/' + i, { id: i, owner: 'u' + i, at: this.now, tags: ['a'] });
      return this.index;
    } } });`;
  const first = await run(`${start}
    const warnsOfHeap = async () => { gc(); await sleep(50); return db.health().warnings.some(({ code }) => code === 'heap-low'); };
    console.log(await warnsOfHeap());
    for (let size = 10_000; size < 250_000; size += 10_000) await db.call.grow(size);
    await checkAfter(db, await db.call.grow(250_000));
    await db.snapshot();
    console.log(await warnsOfHeap());
    await sleep(1_500);
    await db.close();`);
  expect(first.stdout).toBe('false\ntrue\n');
  expect(first.stderr).toContain('of its 128 MiB heap');
  const second = await run(`${start} console.log(await db.read((files) => files.size)); await db.close();`);
  expect(second.stdout).toBe('250000\n');
});

test('a state of half the heap can be replaced record by record during a snapshot', SLOW, async () => {
  const run = await singleMember();
  const { stdout } = await run(`
    const fill = (files, from) => { for (let i = from; i < from + 2_000; i++) files.set(i, new Array(60).fill(i)); };
    const db = await replicate({ ...options, checkIntervalMs: 0, log() {}, state: new Map(), commands: { fill } });
    const fillAll = () => Promise.all(Array.from({ length: 60 }, (_, i) => db.call.fill(2_000 * i)));
    await fillAll();
    const snapshot = db.snapshot();
    while (db.node.status().snapshotWrittenBytes === undefined) await sleep(1);
    await Promise.all([snapshot, fillAll()]);
    console.log(await db.read((files) => files.size));
    await db.close();`);
  expect(stdout).toBe('120000\n');
});

test('a migration for which the heap has no room fails, and one that fits is activated', SLOW, async () => {
  const run = await singleMember();
  const first = `
    const resize = (users, size) => {
      for (let id = users.size; id < size; id++) users.set(id, { id, tags: [id], home: { zip: id } });
      for (let id = users.size - 1; id >= size; id--) users.delete(id);
    };
    const first = { state: new Map(), commands: { resize } };
    options.checkIntervalMs = 0;`;
  await run(`${first}
    const db = await replicate({ ...options, ...first });
    for (let size = 10_000; size <= 170_000; size += 10_000) await db.call.resize(size);
    await db.close();`);

  const { stdout } = await run(`${first}
    const migrate = (users) => new Map([...users].map(([id, user]) => [id, structuredClone(user)]));
    const db = await replicate({ ...options, ...first, stateVersion: 2, previous: first, migrate, activation: 'manual' });
    console.log(db.health().warnings.find(({ code }) => code === 'migration-failed').detail);
    for (let size = 160_000; size >= 70_000; size -= 10_000) await db.call.resize(size);
    console.log((await db.activate()).stateVersion);
    await db.close();`);
  expect(stdout).toMatch(/128 MiB heap has no room.*--max-old-space-size.*\n2\n$/);
});

test(
  'after kill -9, an edited command is refused in a short report, and the old code keeps the state',
  SLOW,
  async () => {
    const run = await singleMember();
    const startWith = (fee: number) => `
    const commands = { pay(account) { account.balance -= 10 + ${fee}; return this.index; } };
    const db = await replicate({ ...options, state: { balance: 1000 }, commands });`;
    const killed = run(
      `${startWith(1)} await checkAfter(db, await db.call.pay()); process.kill(process.pid, 'SIGKILL');`,
    );
    await expect(killed).rejects.toMatchObject({ signal: 'SIGKILL' });
    const { stderr } = await run(`${startWith(5)} await db.close();`).catch((error) => error);
    expect(stderr).toContain("code: 'replay-mismatch'");
    expect(stderr.split('\n').length).toBeLessThan(50);
    const { stdout } = await run(
      `${startWith(1)} console.log(await db.read(({ balance }) => balance)); await db.close();`,
    );
    expect(stdout).toBe('989\n');
  },
);

// Multi-Paxos passes its whole log to the state machine before it considers a snapshot.
test('on Raft, a snapshot that is due during the replay does not store an unverified state', SLOW, async () => {
  const options = { members: ['n1'], create: 'if-all-empty', checkIntervalMs: 200 };
  const { cluster, run, member, advance, logs } = await virtualCluster(PROTOCOLS[0][1], options);
  // The replay must take many steps. A call with its own signal joins no batch, and so has its own log entry.
  const addAlone = () => member('n1').with({ signal: new AbortController().signal }).call.add(1);
  for (let i = 0; i < 5; i++) await run(Promise.all(Array.from({ length: 1_000 }, addAlone)));
  await advance(600);
  const edited = { commands: { ...counter.commands, add: () => 0 }, nodeOptions: { snapshotAfterBytes: 1 } };
  await expect(run(cluster.restart('n1', edited))).rejects.toMatchObject({ cause: { code: 'replay-mismatch' } });
  await run(cluster.restart('n1', { commands: counter.commands }));
  expect(await run(member('n1').query.count())).toBe(5_000);
  expect(logs.join()).toContain('postponed until the replay has been verified');
});
