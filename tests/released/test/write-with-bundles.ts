/**
 * Adds samples to the data of the releases before 0.11.10, by running their bundles.
 *
 *     node --conditions=@dsys/source --import=tsx write-with-bundles.ts EMPTY_FOLDER RELEASE [damaged]
 */
import assert from 'node:assert/strict';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type * as current from './api.js';
import { archiveData, frozenBundle } from './archive.js';
import { WRITERS } from './cluster-writer.js';
import { THREE, until } from './clusters-0.0.0-beta.js';
import { addressesOf, addressOf, PROTOCOLS, type Protocol, SEGMENT_BYTES, valueOfEveryType } from './clusters-0.1.0.js';
import { JOB_PERIOD_MS, TTL_SECONDS } from './clusters-0.4.0.js';
import { FIRST_LARGE_SLOT, LIST, restoreAt } from './clusters-0.8.0.js';
import { keeperWith, LINKED_LIST, PLAN, SHOP, signUpsWith } from './damaged-clusters.js';
import { copySample, folder, record, removeSample } from './data-writer.js';
import type { Release } from './releases.js';
import { KINDS, NAMES } from './standard-clusters.js';
import { closeAll } from './writer-steps.js';

const release = process.argv[3] as Release;
mkdirSync(folder, { recursive: true });
writeFileSync(join(folder, 'node.mjs'), frozenBundle(release, 'node'));
const api: typeof current = await import(join(folder, 'node.mjs'));
rmSync(join(folder, 'node.mjs'));

const level = { '0.1.0': 1, '0.4.0': 4, '0.5.0': 5 }[release as string] ?? 6;
const logs: string[] = [];
const timesLogged = (text: string) => logs.filter((line) => line.startsWith(text)).length;

if (process.argv[4] !== 'damaged') {
  for (const kind of KINDS) {
    if ((kind === 'shards' && !api.replicateShard) || (kind === 'pbft' && !api.replicateOnPbft)) continue;
    await WRITERS[kind]({ api, sample: `cluster-${kind}`, level });
  }
} else if (release === '0.1.0') {
  await writeChecksums();
  await writeJobs();
} else if (release === '0.4.0') {
  await writeDivergence();
  await writeLinkedRecords();
} else if (release === '0.5.0') {
  for (const protocol of PROTOCOLS) {
    await writeSharedConstant(protocol);
    await writeThreeStates(protocol);
    await writeStoppedByError(protocol);
  }
} else {
  await writeFailedJoin('failed-replacement', 'n3');
  await writeFailedJoin('failed-addition', 'n4');
}
await archiveData(release, folder);
process.exit();

async function start(protocol: Protocol, id: string, options: object, ids = THREE) {
  const name = NAMES[protocol];
  const dir = join(folder, name, id);
  await (await api.openLog(dir, { segmentBytes: SEGMENT_BYTES })).close();
  const log = (_: string, message: string) => void logs.push(`${id} ${message}`);
  const own = { name, id, dir, members: addressesOf(name, ids), log, timeoutMs: 60_000, checkIntervalMs: 100 };
  return (protocol === 'raft' ? api.replicateOnRaft : api.replicateOnPaxos)({ ...own, ...options } as never) as any;
}

async function startThree(protocol: Protocol, applications: readonly object[]) {
  logs.length = 0;
  const members = await Promise.all(THREE.map((id, i) => start(protocol, id, applications[i] ?? applications[0]!)));
  await until(() => members.every((member) => (member.status?.().formatLevel?.active ?? 1) === level));
  return members;
}

async function finish(name: string, sample: string, members: Parameters<typeof closeAll>[0], contents?: unknown) {
  await sleep(1_500); // Checksums and markers are written in the background.
  copySample(name, sample);
  if (contents !== undefined) await record(`${sample}/contents`, contents);
  await closeAll(members);
  removeSample(name);
}

async function writeChecksums(): Promise<void> {
  const members = await startThree('raft', [keeperWith(1, 'fff8000000000000')]);
  await members[0].call.keep(new Map(Array.from({ length: 3_000 }, (_, id) => [id, { id, tags: ['ä'] }])));
  await members[0].call.keep([new Uint8Array(0), new Uint8Array(0), valueOfEveryType()]);
  await sleep(1_000);
  await members[0].call.computeNaN();
  await finish(NAMES.raft, 'checksums', members);
}

async function writeJobs(): Promise<void> {
  const dir = join(folder, 'kv', 'n1');
  await (await api.openLog(dir, { segmentBytes: SEGMENT_BYTES })).close();
  const kv = await api.openKv({
    name: 'kv',
    id: 'n1',
    dir,
    members: addressesOf('kv', ['n1']),
    create: 'if-all-empty',
  });
  const runs: Record<string, { tick: number; token: number }> = {};
  const jobs = Object.entries({ rare: JOB_PERIOD_MS, frequent: 100 }).map(([name, periodMs]) =>
    kv.every(name, periodMs, ({ tick, token }) => void (runs[name] = { tick, token }), { ttlSeconds: TTL_SECONDS }),
  );
  await until(() => Object.keys(runs).length === 2);
  await sleep(500);
  await closeAll(jobs);
  await finish('kv', 'kv-jobs', [kv], runs);
}

/** n3 stores the second thing twice, and has that state in its snapshot. */
async function writeDivergence(): Promise<void> {
  const members = await startThree('raft', [keeperWith()]);
  await members[0].call.keep([valueOfEveryType(), Number.NaN, new Uint8Array(300_000)]);
  await members[2].read(() => undefined);
  await sleep(1_000);
  await members[2].snapshot();
  await members[2].close();
  members[2] = await start('raft', 'n3', keeperWith(2));
  await members[2].call.keep('once');
  await until(() => JSON.stringify(members[0].health()).includes('diverged'));
  await members[2].snapshot();
  await finish(NAMES.raft, 'diverged', members);
}

async function writeLinkedRecords(): Promise<void> {
  const members = await startThree('raft', [LINKED_LIST]);
  await members[0].call.grow(1_000);
  await members[0].call.pad(new Uint8Array(8_192));
  await assert.rejects(members[0].snapshot(), /nested deeper than 500 levels/);
  await finish(NAMES.raft, 'linked-records', members);
}

async function writeSharedConstant(protocol: Protocol): Promise<void> {
  const members = await startThree(protocol, [signUpsWith()]);
  await members[2].call.signUp();
  await members[2].close();
  members[2] = await start(protocol, 'n3', signUpsWith());
  await members[0].call.signUp();
  await until(() => timesLogged('n3 repaired') === 1);
  await members[0].call.signUp();
  await until(() => JSON.stringify(members[2].health().reasons).includes('stays excluded'));
  await members[0].snapshot();
  await finish(NAMES[protocol], `${protocol}-shared-constant`, members);
}

async function writeThreeStates(protocol: Protocol): Promise<void> {
  const members = await startThree(protocol, [{ n: 1 }, PLAN, { n: 3 }].map(signUpsWith));
  await members[0].call.signUp();
  await until(() => THREE.every((id) => timesLogged(`${id} The members' states differ`) > 0));
  for (const member of members) await member.snapshot();
  await finish(NAMES[protocol], `${protocol}-three-states`, members);
}

async function writeStoppedByError(protocol: Protocol): Promise<void> {
  const members = await startThree(protocol, [SHOP]);
  await members[0].call.keepTwice([PLAN, valueOfEveryType()]);
  await sleep(500);
  members[0].call.sell('allocation failed').catch(() => undefined);
  // The last member may never learn that the entry was committed.
  await until(() => members.filter((member) => !member.health().live).length >= 2);
  await finish(NAMES[protocol], `${protocol}-stopped-by-error`, members);
}

/** The release passes slot 2^26 with three voters, and then fails to start `joiner` on an empty disk. */
async function writeFailedJoin(sample: string, joiner: string): Promise<void> {
  const name = NAMES.paxos;
  const options = { ...LIST, create: 'if-all-empty', replaceDisk: true, checkIntervalMs: 0 };
  const young = await start('paxos', 'n9', { ...options, name: 'young' }, ['n9']);
  const storage = await api.openLog(join(folder, name, 'n1'), { segmentBytes: SEGMENT_BYTES });
  const target = { cluster: name, member: { id: 'n1', address: addressOf(name, 'n1') } };
  await restoreAt(FIRST_LARGE_SLOT - 2_200, (await young.node.backup()).bytes, storage, target); // Each join takes 1,000 slots.
  await young.close();
  removeSample(`${name}/n9`);

  const n1 = await start('paxos', 'n1', options, ['n1']);
  const members = [n1];
  for (const id of ['n2', 'n3']) {
    await n1.members.add(id, addressOf(name, id));
    members.push(await start('paxos', id, options));
  }
  let count = 0;
  while (n1.node.status().appliedIndex < FIRST_LARGE_SLOT) count = await n1.call.push(count);

  if (joiner === 'n3') await members.pop().close();
  else await n1.members.add(joiner, addressOf(name, joiner), { learner: true });
  removeSample(`${name}/${joiner}`);
  await assert.rejects(start('paxos', joiner, options, [...new Set([...THREE, joiner])]), /incarnation/);
  assert((await n1.members.list()).some(({ id, state }: any) => id === joiner && state === 'joining'));
  await finish(name, sample, members, count);
}
