/** The ways in which the operator restores volume snapshots of different ages. */
import { between, chance, pick, shuffle } from '@dsys/core';
import { hasSafetyMark } from '@dsys/core/driver';
import { MemoryDisk, openMemory, type Storage, type StoredRecord } from '@dsys/wal';
import { add } from '../episodes.ts';
import type { Operator } from '../operator.ts';
import type { RestoreTarget } from '../types.ts';
import type { Db, GuestList } from './guest-list.ts';
import { contentsOf, type DiskContents } from './volumes.ts';

/** A protocol's commands `inspect` and `recover-from-survivor`. */
export interface RecoveryTools {
  /** `rank` has the two numbers by which the guide chooses the newest copy. `election` is the term or the promised ballot. */
  inspect(records: readonly StoredRecord[]): { readonly rank: readonly [number, number]; readonly election: unknown };
  recover(storage: Storage, target: RestoreTarget, survivor: DiskContents): Promise<void>;
}

export interface Site {
  readonly operator: Operator<Db, never>;
  readonly list: GuestList;
  readonly tools: RecoveryTools;
}

interface Copy extends ReturnType<RecoveryTools['inspect']> {
  readonly id: string;
  readonly disk: MemoryDisk;
  readonly contents: DiskContents;
  /** The writes that the member had applied. */
  readonly applied: readonly string[];
}

export const WITH_ELECTION = 'an election between the copies';
export const WITHOUT_ELECTION = 'no election between the copies';
export const MEMBER_RESTORED = 'one member runs on an old copy';
/** The name of the note with the result of an unsafe restore. */
export const OUTCOME = 'outcome';

/** Time within which all members must serve a read. It allows for several elections. */
const READ_TIMEOUT_MS = 10_000;

/** Follows "Restore from volume snapshots" in the guide. */
export async function recoverNewestCopy(site: Site): Promise<void> {
  const copies = await copyAll(site);
  await recoverFrom(site, newestOf(copies));
  await restartSome(site);
  await expectOneHistory(site);
}

/** Starts one member on an old copy, while the others have every committed write. No member may stop. */
export async function startOneCopy(site: Site): Promise<void> {
  const { operator, list } = site;
  const id = pick(operator.random, operator.healthy());
  const { disk } = await copyOf(site, id);
  await restartSome(site);

  await operator.stop(id, 'kill');
  await operator.call('a write that both other members store', (db) => db.call.add('barrier'));
  list.volumes.replace(id, disk);
  await operator.start(id);
  operator.covered(MEMBER_RESTORED);
  await restartSome(site);

  // A Raft leader does not resend what a member has acknowledged, so the member may need a new leader to catch up.
  for (const other of operator.healthy()) if (other !== id) await operator.start(other);
  await expectOneHistory(site);
}

/** Starts every member on its copy, and reports the outcome. If a member stops, the operator keeps its history. */
export async function startAllCopies(site: Site): Promise<void> {
  const { operator, list } = site;
  const { cluster, random } = operator;
  const copies = await copyAll(site);
  await stopAll(site);
  await operator.endFaults();
  list.required = [];

  // Usually the latest copy starts last, which is the dangerous order.
  const order = chance(random, 0.7) ? copies : shuffle(random, [...copies]);
  for (const copy of order) {
    if (copy === order.at(-1)) await operator.sleep(0, 3_000);
    list.volumes.replace(copy.id, copy.disk);
    cluster.mayBeRefused.add(copy.id);
    await operator.start(copy.id);
  }
  await restartSome(site);

  const histories = await readAll(site);
  const stopped = stoppedMember(site);
  const outcome = stopped === undefined ? outcomeOf(list, histories, newestOf(copies)) : 'a member stops';
  cluster.note(OUTCOME, `${electionCase(copies)}: ${outcome}`);

  if (stopped === undefined) {
    // This cluster has no guarantees, so the run's final liveness check must skip it.
    await stopAll(site);
  } else {
    await recoverFrom(site, await copyAfterRestart(site, stopped));
    await expectOneHistory(site);
  }
}

function outcomeOf(list: GuestList, histories: readonly (readonly string[])[] | null, newest: Copy): string {
  if (list.staleRead !== null || !isOneHistory(histories ?? [])) return 'a silent split or loss';
  if (histories === null) return 'a member is unavailable';
  return newest.applied.every((name) => histories[0]!.includes(name))
    ? 'one history'
    : 'one history from an older copy';
}

/** Restarts a stopped member as a supervisor would, and then copies its disk. */
async function copyAfterRestart(site: Site, id: string): Promise<Copy> {
  const { operator } = site;
  const { applied, contents } = await copyOf(site, id);
  if (!(await hasSafetyMark(contents))) throw new Error(`${id} has stopped without a safety mark.`);

  await operator.start(id);
  await operator.until(`${id} to refuse to start`, () => operator.cluster.stopped.has(id));
  return { ...(await copyOf(site, id)), applied };
}

/** Copies the volumes one after another, under writes. Some members are closed for that, and so write a snapshot. */
async function copyAll(site: Site): Promise<Copy[]> {
  const { operator } = site;
  const { random } = operator;
  const copies: Copy[] = [];
  for (const id of shuffle(random, [...operator.healthy()])) {
    if (copies.length > 0) await operator.sleep(0, 1_200);
    if (chance(random, 0.2)) await operator.transferLeadership(pick(random, operator.healthy()));

    const isOffline = chance(random, 0.2);
    if (isOffline) await operator.stop(id, 'close');
    copies.push(await copyOf(site, id));
    if (isOffline) await operator.start(id);
  }

  operator.covered(electionCase(copies));
  return copies;
}

async function copyOf({ list, tools }: Site, id: string): Promise<Copy> {
  const disk = list.volumes.copy(id);
  const applied = [...list.applied.get(id)!];
  const contents = await contentsOf(disk);
  return { id, disk, applied, contents, ...tools.inspect(contents.records) };
}

const newestOf = (copies: readonly Copy[]): Copy =>
  [...copies].sort((a, b) => b.rank[0] - a.rank[0] || b.rank[1] - a.rank[1])[0]!;

const electionCase = (copies: readonly Copy[]): string =>
  new Set(copies.map(({ election }) => JSON.stringify(election))).size > 1 ? WITH_ELECTION : WITHOUT_ELECTION;

/** Replaces the cluster with a new one, which must have every write that the copy's member had applied. */
async function recoverFrom(site: Site, { id, contents, applied }: Copy): Promise<void> {
  const { operator, list, tools } = site;
  const { cluster } = operator;
  const { members } = cluster;
  await stopAll(site);
  cluster.mayBeRefused.clear();
  cluster.restores++;
  list.required = [...applied];
  list.staleRead = null;

  const name = 'recovered';
  const storage = openMemory(new MemoryDisk());
  await tools.recover(storage, { cluster: name, member: { id, incarnation: 1, address: id } }, contents);
  await storage.close();
  for (const each of members) list.volumes.replace(each);
  list.volumes.replace(id, storage.disk);

  cluster.members = [id];
  await operator.start(id, { name, members });
  for (const other of members) if (other !== id) await add(operator, other, id);
  await operator.untilReady();
}

const stopAll = ({ operator }: Site): Promise<unknown> =>
  Promise.all(operator.cluster.members.map((id) => operator.stop(id, 'kill')));

const stoppedMember = ({ operator: { cluster } }: Site): string | undefined =>
  cluster.members.find((id) => cluster.stopped.has(id));

/** Restarts up to two members, unless one has stopped. */
async function restartSome(site: Site): Promise<void> {
  const { operator } = site;
  for (let left = between(operator.random, 0, 2); ; left--) {
    await operator.sleep(300, 1_000);
    if (left === 0 || stoppedMember(site) !== undefined) return;
    await operator.start(pick(operator.random, operator.healthy()));
  }
}

/** Reads on every member. Returns null if a member stops, or serves no read in time. */
async function readAll(site: Site): Promise<(readonly string[])[] | null> {
  const { operator, list } = site;
  const { cluster } = operator;
  const endMs = cluster.nowMs() + READ_TIMEOUT_MS;
  const histories: (readonly string[])[] = [];
  while (histories.length < cluster.members.length) {
    if (cluster.nowMs() > endMs || stoppedMember(site) !== undefined) return null;

    const db = cluster.member(cluster.members[histories.length]!);
    const result = db && (await operator.attempt(db.id, () => list.read(db).catch(() => null)));
    if (result?.value) {
      histories.push(result.value);
    } else {
      await operator.sleep(1, 1);
    }
  }
  return histories;
}

/** The reads follow each other, so each must extend the one before it. */
const isOneHistory = (histories: readonly (readonly string[])[]): boolean =>
  histories.slice(1).every((later, i) => histories[i]!.every((name, at) => later[at] === name));

async function expectOneHistory(site: Site): Promise<void> {
  await site.operator.endFaults();
  await site.operator.untilReady();

  const histories = await readAll(site);
  if (histories === null) throw new Error('A member serves no reads.');
  if (site.list.staleRead !== null) throw new Error(site.list.staleRead);
  if (!isOneHistory(histories)) throw new Error(`The members have different histories: ${histories.join(' and ')}`);
}
