/**
 * The founders' level is the highest format level that all initial members of a cluster allow. The log begins at level 1,
 * and `format-floor.ts` raises it straight to this level, with a majority, before the cluster serves its first call.
 *
 * The level is settled with the list of initial members (see `startup-rules.ts`), because that is the only time at which all
 * of them must be running. The creator asks each for its limit, and the others adopt the result. Each stores the level
 * before the list, so a disk that has the list has the level too, whenever its process crashes.
 *
 * The level has its own request and its own file, because a release refuses a status or an identity file with an added field.
 */
import { joinBytes } from '@dsys/codec';
import * as f from '@dsys/codec/schema';
import type { SnapshotStore } from '@dsys/wal';
import { codeOf } from '../../driver/storage/load.ts';
import type { InitialMember } from '../../replicated/startup-rules.ts';
import { RANDOM_ID } from '../../replicated/wire-format.ts';
import type { Answer } from './peer-queries.ts';

/** Stands for a disk without a founders' level, such as one that has replaced a founder's. */
export const NO_LEVEL = 0;

export const FOUNDERS_LEVEL_FILE = 'founders-level';

interface LevelRecord {
  readonly type: 'foundersLevel';
  readonly clusterId: string;
  readonly level: number;
}

const VERSION = 1;
const RECORDS = f.kinds<LevelRecord>('record', {
  foundersLevel: { kind: 1, fields: { clusterId: RANDOM_ID, level: f.positive } },
});

/** Returns the level that the creator records, or null unless all other founders have answered from their listed disks. */
export function lowestLimit(
  ownLimit: number,
  others: readonly InitialMember[],
  answers: ReadonlyMap<string, Answer>,
): number | null {
  let level = ownLimit;
  for (const { id, diskId } of others) {
    const answer = answers.get(id)!;
    if (answer.type !== 'foundersLevel' || answer.diskId !== diskId) return null;
    level = Math.min(level, answer.maxLevel);
  }
  return level;
}

/** Returns the level that another founder adopts, or null unless a member that has recorded the list has answered. */
export function adoptedLevel(clusterId: string, answers: ReadonlyMap<string, Answer>): number | null {
  for (const answer of answers.values()) {
    if (answer.type === 'foundersLevel' && answer.clusterId === clusterId) return answer.recordedLevel;
  }
  return null;
}

/** Returns the stored level of a cluster. A damaged file counts as none, because the floor's rules are safe without it. */
export async function readFoundersLevel(store: SnapshotStore, clusterId: string): Promise<number> {
  const chunks: Uint8Array[] = [];
  try {
    for await (const chunk of store.read(FOUNDERS_LEVEL_FILE)) chunks.push(chunk);
  } catch (error) {
    if (codeOf(error) === 'snapshot-missing' || codeOf(error) === 'snapshot-damaged') return NO_LEVEL;
    throw error;
  }

  const record = f.decodeVersioned(RECORDS, VERSION, joinBytes(chunks));
  return record.clusterId === clusterId ? record.level : NO_LEVEL;
}

/** Resolves when the level is durable. It replaces the file of an earlier attempt, which a crash has interrupted. */
export async function writeFoundersLevel(store: SnapshotStore, clusterId: string, level: number): Promise<void> {
  await removeFoundersLevel(store);
  if (level === NO_LEVEL) return;

  const writer = await store.create(FOUNDERS_LEVEL_FILE);
  await writer.write(f.encodeVersioned(RECORDS, VERSION, { type: 'foundersLevel', clusterId, level }));
  await writer.finish();
}

export async function removeFoundersLevel(store: SnapshotStore): Promise<void> {
  if ((await store.list()).some(({ name }) => name === FOUNDERS_LEVEL_FILE)) await store.remove(FOUNDERS_LEVEL_FILE);
}
