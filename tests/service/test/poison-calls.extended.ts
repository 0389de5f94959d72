/** One call stops members in real processes. The operator repairs them with nothing but their output. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Bundles, OPENSSL, testWith } from '@dsys/machine-kit';
import { SigningKey } from '@dsys/pbft/keys';
import * as pbft from '@dsys/pbft/service';
import { connect } from '@dsys/raft/service';
import { connectSharded } from '@dsys/raft/shards';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { setup } from './tcp-cluster.ts';

const PROGRAM = 'parcels-member.ts';
const bundles = new Bundles(join(import.meta.dirname, '..'), [PROGRAM]);
const CLIENT = { timeoutMs: 300_000, log: () => undefined };

/** Does the work of `dsys pbft init`, and returns the public key. */
function initPbft(root: string, name: string): string {
  const cwd = join(root, name);
  const { key, certificate, unused } = pbft.DIRECTORY_FILES;
  mkdirSync(cwd);
  writeFileSync(join(cwd, unused), '');
  const request = `req -x509 -newkey ed25519 -nodes -keyout ${key} -out ${certificate} -subj /CN=${name}`;
  execFileSync('openssl', [...request.split(' '), '-addext', `subjectAltName=DNS:${name}`], { cwd, stdio: 'pipe' });
  return `${SigningKey.from(readFileSync(join(cwd, key), 'utf8')).publicKey}`;
}

/** Returns the options of each member, and a function that connects a client. */
async function layoutOf(kind: string) {
  const { root, members, spare } = await setup();
  if (kind === 'PBFT') {
    const addresses = Object.entries({ ...members, n4: spare[0] });
    const replicas = addresses.map(([id, address]) => ({ id, address, publicKey: initPbft(root, id) }));
    const cluster = { name: 'shop', replicas, clients: [{ name: 'client', publicKey: initPbft(root, 'client') }] };
    const open = () => pbft.connect({ ...CLIENT, cluster, dir: join(root, 'client') });
    return { open, options: replicas.map(({ id }) => ({ cluster, dir: join(root, id) })) };
  }

  const name = 'shop';
  const common = (id: string) => ({ name, id, dir: join(root, id), create: 'if-all-empty' });
  if (kind === 'shards') {
    const shards = [{ n1: members.n1 }, { n2: members.n2 }];
    const definition = { initial: () => ({ parcels: 0 }), commands: { split() {}, nest() {} } };
    const open = async () => {
      const client = await connectSharded(definition, { ...CLIENT, name, shards });
      return { call: client.at('depot'), close: () => client.close() };
    };
    return { open, options: ['n1', 'n2'].map((id, shard) => ({ ...common(id), shards, shard })) };
  }

  const open = () => connect({ ...CLIENT, name, members });
  return { open, options: Object.keys(members).map((id) => ({ ...common(id), members })) };
}

async function supervisorOf(kind: string) {
  const { open, options } = await layoutOf(kind);
  const stops: (() => Promise<unknown>)[] = [];
  const stopAll = async () => void (await Promise.all(stops.splice(0).map((stop) => stop())));
  onTestFinished(stopAll);
  let output = '';

  /** Kills all members and clients, and starts the members again. */
  async function restart({ flags = [] as string[], firstStatement = '' } = {}) {
    await stopAll();
    output = '';
    for (const own of options) {
      const argv = [...flags, ...bundles.argv(PROGRAM), JSON.stringify({ ...own, kind, firstStatement })];
      const child = spawn(process.execPath, argv, { cwd: bundles.folder, stdio: ['ignore', 'ignore', 'pipe'] });
      const closed = once(child, 'close');
      child.stderr.on('data', (text) => (output += text));
      stops.push(() => {
        child.kill('SIGKILL');
        return closed;
      });
    }
  }

  const printed = (pattern: RegExp) =>
    vi.waitFor(() => pattern.exec(output) ?? expect.fail(`no ${pattern} in:\n${output}`), { timeout: 100_000 });

  return {
    restart,
    printed,
    async connect() {
      const client = await open();
      stops.push(() => client.close());
      return client.call;
    },
    /** Restarts at each failure, until a member blames a call. A round may reach the call on only one member. */
    async diagnose(failure: RegExp, flags: string[] = []) {
      for (let round = 0; round < 12; round++) {
        await printed(failure);
        const blame = /starts have ended in .*command "(\w+)".*may have been acknowledged.*`(.*)`/.exec(output);
        if (blame !== null) return { command: blame[1], firstStatement: blame[2] };
        await restart({ flags });
      }
      return expect.fail(`no call was blamed:\n${output}`);
    },
  };
}

/** Makes ten calls, so that the next one reaches the log. Concurrent calls would skip their trials after a slow one. */
async function useUpTrials(call: () => Promise<unknown>): Promise<void> {
  for (let i = 0; i < 10; i++) await call();
}

describe.each(['Raft', 'Multi-Paxos', 'shards', 'PBFT'])('%s', (kind) => {
  const needs = kind === 'PBFT' ? [OPENSSL] : [];

  testWith(needs, 'the printed statement ends an endless loop, and keeps all acknowledged calls', async () => {
    const supervisor = await supervisorOf(kind);
    await supervisor.restart();
    const call = await supervisor.connect();
    await useUpTrials(() => call.split(100, 25));
    // These calls share log entries, so `this.index` differs from the log index afterwards.
    await Promise.all(Array.from({ length: 40 }, () => call.split(100, 25)));
    const poison = call.split(100, 0).catch((error) => error);

    const { command, firstStatement } = await supervisor.diagnose(/unresponsive/);
    expect(command).toBe('split');
    expect(firstStatement.includes('this.shard')).toBe(kind === 'shards');
    expect(await poison).toMatchObject({ name: 'OutcomeUnknown' });

    await supervisor.restart({ firstStatement });
    expect(await (await supervisor.connect()).split(1, 1)).toBe(201);
  });

  testWith(needs, 'the printed flag recovers an acknowledged call that overflows the stack in a replay', async () => {
    const supervisor = await supervisorOf(kind);
    // Optimized code has the same effect as this flag, but is not reproducible.
    await supervisor.restart({ flags: ['--stack-size=3500'] });
    expect(await (await supervisor.connect()).nest(25_000)).toBe(25_000);

    await supervisor.restart();
    const [, flag] = await supervisor.printed(/command \\?"nest\\?" \(this.index \d+.*First.*?node (--[\w=-]+)/);
    await supervisor.restart({ flags: [flag] });
    expect(await (await supervisor.connect()).nest(1)).toBe(25_001);
  });
});

test('a call that exhausts the heap is named, and can be refused', async () => {
  const flags = ['--max-old-space-size=64'];
  const supervisor = await supervisorOf('Raft');
  await supervisor.restart({ flags });
  const call = await supervisor.connect();
  await call.split(100, 25);
  await useUpTrials(() => call.label(0));
  call.label(-1).catch(() => undefined);

  const { command, firstStatement } = await supervisor.diagnose(/out of memory/, flags);
  expect(command).toBe('label');
  await supervisor.restart({ flags, firstStatement });
  expect(await (await supervisor.connect()).split(1, 1)).toBe(5);
});

test('a call that exhausts the heap in its trial is not logged, so a restart needs no edit', async () => {
  const flags = ['--max-old-space-size=64'];
  const supervisor = await supervisorOf('Raft');
  await supervisor.restart({ flags });
  const call = await supervisor.connect();
  await call.split(100, 25);
  call.label(-1).catch(() => undefined);

  await supervisor.printed(/out of memory/);
  await supervisor.restart({ flags });
  expect(await (await supervisor.connect()).split(1, 1)).toBe(5);
});
