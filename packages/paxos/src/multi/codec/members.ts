/**
 * Encoding of a configuration:
 *
 *     voters │ learners │ quorums
 *
 * Majority quorums are encoded as an empty string, and other quorums as canonical JSON: `[phase1, phase2]`.
 */
import {
  ByteReader,
  ByteWriter,
  type Read,
  readString,
  readVarint,
  type Write,
  writeString,
  writeVarint,
} from '@dsys/codec';
import * as f from '@dsys/codec/schema';
import { MAX_ID_BYTES } from '@dsys/transport';
import type { QuorumSystem } from '../../quorums.ts';
import {
  type ConfigurationEpoch,
  checkMembers,
  type LogMember,
  type LogMembers,
  MAX_ADDRESS_BYTES,
  MAX_MEMBERS,
} from '../membership/configuration.ts';

/** Enough for listed quorums with 4,000 node IDs. */
const MAX_QUORUM_BYTES = 2 << 20;
/** Only one membership change is pending at a time, but others may have been abandoned. */
const MAX_EPOCHS = 1_000;

const LIST = f.list(
  f.struct<LogMember>({
    id: f.string(MAX_ID_BYTES),
    incarnation: f.varint,
    since: f.varint,
    address: f.string(MAX_ADDRESS_BYTES),
  }),
  { maxCount: MAX_MEMBERS, minItemBytes: 5 },
);

const writeMembers: Write<LogMembers> = (writer, members) => {
  LIST.write(writer, members.voters);
  LIST.write(writer, members.learners);
  writeString(writer, quorumsOf(members), MAX_QUORUM_BYTES);
};

function quorumsOf({ voters, phase1, phase2 }: LogMembers): string {
  const isPlain = (system: QuorumSystem): boolean =>
    system.kind === 'majority' && system.members.length === voters.length;
  return isPlain(phase1) && isPlain(phase2) ? '' : JSON.stringify([canonicalQuorums(phase1), canonicalQuorums(phase2)]);
}

const readMembers: Read<LogMembers> = (reader: ByteReader) => {
  const voters = LIST.read(reader, 'voters');
  const learners = LIST.read(reader, 'learners');
  const text = readString(reader, 'quorums', MAX_QUORUM_BYTES);
  let members: LogMembers;
  try {
    const [phase1, phase2] = text === '' ? [] : JSON.parse(text);
    ({ members } = checkMembers({ voters, learners, ...(text !== '' && { quorums: { phase1, phase2 } }) }));
  } catch (error) {
    throw reader.invalid('members', 'a valid configuration with intersecting quorums', String(error));
  }

  const isSorted = (given: readonly LogMember[], sorted: readonly LogMember[]): boolean =>
    given.every(({ id }, i) => id === sorted[i]!.id);
  if (text !== quorumsOf(members) || !isSorted(voters, members.voters) || !isSorted(learners, members.learners)) {
    throw reader.invalid('members', 'lists sorted by ID', text, 'decode-not-canonical');
  }
  return members;
};

/** Returns the system with only the fields of its kind, in canonical order. */
function canonicalQuorums(system: QuorumSystem): QuorumSystem {
  switch (system.kind) {
    case 'majority':
      return { kind: 'majority', members: system.members };
    case 'counted':
      return { kind: 'counted', members: system.members, needed: system.needed };
    case 'weighted':
      return { kind: 'weighted', weights: system.weights, needed: system.needed };
    case 'grid':
      return { kind: 'grid', rows: system.rows, quorum: system.quorum };
    case 'listed':
      return { kind: 'listed', quorums: system.quorums };
  }
}

export const MEMBERS: f.Plain<LogMembers> = f.nested(writeMembers, readMembers);

const EPOCH = f.struct<ConfigurationEpoch>({
  from: f.varint,
  index: f.checked(
    f.varint,
    (index, { from }: ConfigurationEpoch) => index < from,
    ({ from }) => `a slot before ${from}`,
  ),
  members: MEMBERS,
});

export const EPOCHS: f.Plain<readonly ConfigurationEpoch[]> = f.checked(
  f.list(EPOCH, { maxCount: MAX_EPOCHS, minItemBytes: 5 }),
  (epochs) => epochs.every(({ from }, i) => from > (epochs[i - 1]?.from ?? 0)),
  'configurations in ascending slot order',
);

/** Encodes a reconfiguration entry: `from │ members`. */
export function encodeChange({ from, members }: Pick<ConfigurationEpoch, 'from' | 'members'>): Uint8Array {
  const writer = new ByteWriter();
  writeVarint(writer, from);
  writeMembers(writer, members);
  return writer.view().slice();
}

/** Decodes the reconfiguration entry in slot `index`. Throws `DecodeError` if it is malformed. */
export function decodeChange(bytes: Uint8Array, index: number): ConfigurationEpoch {
  const reader = new ByteReader(bytes);
  const from = readVarint(reader, 'from');
  if (from <= index) throw reader.invalid('from', `a slot above ${index}`, from);
  const members = MEMBERS.read(reader, 'members');
  reader.end();
  return { from, index, members };
}
