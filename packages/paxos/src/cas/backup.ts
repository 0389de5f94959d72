/**
 * A CASPaxos backup contains the votes of a majority. For each key, the highest-ballot vote is the one that the next
 * proposer would build on, so the backup includes every chosen value. The file uses the `creg` format from
 * `@dsys/core/snapshots`. Each node's part has its identity record followed by its vote records.
 *
 * `docs/decisions/0072-backups-without-a-log.md` has the reasons.
 */
import { BrandedError } from '@dsys/codec';
import { encodeBackupPart, type PartsFormat, readParts } from '@dsys/core/snapshots';
import type { NodeId } from '@dsys/transport';
import { compareBallots } from '../ballot.ts';
import { decodeRecords, encodeRecords } from './codec/records.ts';
import { identityOf } from './group.ts';
import { type CasMember, isMajority } from './members.ts';
import { MEMBERS_KEY } from './message.ts';
import type { CasRecord } from './record.ts';
import type { CasState } from './state.ts';
import type { CasVote } from './vote.ts';

/** The contents of a CASPaxos backup. */
export interface RegisterBackup {
  /** Name of the cluster that was backed up. */
  readonly cluster: string;
  /** The members at the time of the backup. */
  readonly voters: readonly CasMember[];
  /** The members whose parts the backup contains. */
  readonly from: readonly NodeId[];
  /** The value of each key. */
  readonly registers: ReadonlyMap<string, Uint8Array>;
}

/** The file is not a complete, valid CASPaxos backup. */
export class WrongRegisterBackup extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/paxos WrongRegisterBackup';
  override readonly name: string = 'WrongRegisterBackup';
  /** The file is truncated, corrupted or of another kind. Use another copy, or take a new backup. */
  readonly code = 'paxos-wrong-backup';

  constructor(what: string, options?: { readonly cause?: unknown }) {
    super(`The backup is incomplete or invalid: ${what}. Take a new backup.`, options);
  }
}

const FORMAT: PartsFormat = {
  kind: 'creg',
  version: 1,
  wrong: (what, options) => new WrongRegisterBackup(what, options),
};

/** Returns this node's part of a backup, as of the call. */
export function backUp({
  id,
  group,
  settings,
  configurationHash,
  members,
  slots,
}: CasState): AsyncIterable<Uint8Array> {
  const votes = Array.from(slots.values(), ({ key, durable }) => ({ key, vote: durable.vote }));
  const one = (record: CasRecord): Uint8Array => encodeRecords([record])[0]!;
  function* all(): Generator<Uint8Array> {
    yield one({
      type: 'identity',
      identity: identityOf(group, id, settings.incarnation),
      mark: configurationHash,
      members,
    });
    for (const { key, vote } of votes) if (vote !== null && key !== MEMBERS_KEY) yield one({ type: 'vote', key, vote });
  }
  return encodeBackupPart(FORMAT, all());
}

/**
 * Reads a CASPaxos backup into memory. Errors from `chunks` are propagated.
 *
 * @param chunks - The concatenated parts of a majority of the nodes, in any order and in chunks of any size.
 * @throws {@link WrongRegisterBackup} if the backup is incomplete or corrupted.
 * @example
 * ```ts
 * import { createReadStream } from 'node:fs';
 * import { openRegisterBackup } from '@dsys/paxos';
 *
 * const { cluster, registers } = await openRegisterBackup(createReadStream('flags.backup'));
 * ```
 */
export async function openRegisterBackup(chunks: AsyncIterable<Uint8Array>): Promise<RegisterBackup> {
  const heads: Extract<CasRecord, { type: 'identity' }>[] = [];
  const votes = new Map<string, CasVote>();
  await readParts(chunks, FORMAT, (bytes, place) => {
    const [record] = decodeRecords(bytes);
    if (record?.type === 'identity' && place === 0) {
      heads.push(record);
    } else if (record?.type === 'vote' && place > 0) {
      const known = votes.get(record.key);
      if (known === undefined || compareBallots(record.vote.ballot, known.ballot) > 0) {
        votes.set(record.key, record.vote);
      }
    } else {
      throw new WrongRegisterBackup(`it has an unexpected ${record?.type} record at position ${place}`);
    }
  });

  const [head] = heads;
  if (head === undefined) throw new WrongRegisterBackup('it has no identity record');

  const { cluster } = head.identity;
  const { era, voters } = head.members;
  if (heads.some(({ identity, mark }) => identity.cluster !== cluster || mark !== head.mark)) {
    throw new WrongRegisterBackup('its parts come from different clusters');
  }
  if (heads.some(({ members }) => members.era !== era)) {
    throw new WrongRegisterBackup('the membership changed while it was being taken');
  }

  const from = heads.map(({ identity }) => identity.id).sort();
  if (new Set(from).size < from.length) {
    throw new WrongRegisterBackup(`it has the part of one node twice: ${from.join()}`);
  }
  if (!isMajority(voters, from)) {
    throw new WrongRegisterBackup(`it covers ${from.length} of ${voters.length} members, but needs a majority`);
  }

  const registers = new Map<string, Uint8Array>();
  for (const [key, { value }] of votes) if (value !== null) registers.set(key, value);
  return { cluster, voters, from, registers };
}
