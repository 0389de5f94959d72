/**
 * The fields that messages and log records share. A `ticket` is a request ID. The fields that every write uses have their own
 * functions instead of a field table, because V8 cannot optimize the loop that all tables share.
 */
import {
  type ByteReader,
  type ByteWriter,
  readF64,
  readU8,
  readVarint,
  writeF64,
  writeU8,
  writeU64,
  writeVarint,
} from '@dsys/codec';
import * as f from '@dsys/codec/schema';
import { MAX_ID_BYTES } from '@dsys/transport';
import { MAX_WEIGHT, type QuorumMember, type RingPlan, ringHashOf } from '../configuration/cluster.ts';
import type { Fence } from '../message.ts';
import type { KeyRecord, RequestId } from '../records/record.ts';
import { compareDots, type Dot, isSeen, type Sibling } from '../records/version-vector.ts';
import {
  MAX_ACTOR_ID_BYTES,
  MAX_ACTORS,
  MAX_COUNT,
  MAX_KEY_BYTES,
  MAX_NODES,
  MAX_SIBLINGS,
  MAX_VALUE_BYTES,
  MAX_VERSION,
} from './limits.ts';
import { recurring } from './recurring.ts';

export const KEY: f.Plain<string> = f.checked(f.string(MAX_KEY_BYTES), (key) => key !== '', 'a key');
export const ID: f.Plain<string> = recurring(f.checked(f.string(MAX_ID_BYTES), (id) => id !== '', 'a node ID'));
/** The replica that a hint is for, or null for a node's own copy. */
export const HINT_TARGET: f.Plain<string | null> = f.nullable(ID);
export const IDS: f.Plain<readonly string[]> = f.list(ID, { maxCount: 2 * MAX_NODES, minItemBytes: 2 });
/** The `count` of a timestamp. */
export const COUNT: f.Plain<number> = f.checked(f.varint, (count) => count <= MAX_COUNT, `0..${MAX_COUNT}`);
/** A value, or null for a tombstone. The decoded value is a view, because a replica copies what it stores. */
export const VALUE: f.Plain<Uint8Array | null> = f.nullable(f.bytes(MAX_VALUE_BYTES));
export const REQUEST_ID: f.Plain<RequestId> = f.nested<RequestId>(
  (writer, { incarnation, boot, number }) => {
    writeVarint(writer, incarnation);
    writeVarint(writer, boot);
    writeVarint(writer, number);
  },
  (reader) => ({
    incarnation: readVarint(reader, 'incarnation'),
    boot: readVarint(reader, 'boot'),
    number: readVarint(reader, 'number'),
  }),
);

/** The fences of tombstone collection. */
export const FENCES: f.Plain<readonly Fence[]> = f.ascending(
  f.list(f.struct<Fence>({ id: ID, upTo: REQUEST_ID }), { maxCount: MAX_NODES, minItemBytes: 5 }),
  ({ id }) => id,
  'IDs in ascending order',
);

/**
 * Checks the format of an actor ID: three dot-separated numbers, `@` and a node ID. This is a hot path, so it avoids
 * regular expressions.
 */
function isName(text: string): boolean {
  let i = 0;
  for (const end of ['.', '.', '@']) {
    const start = i;
    while (isDigit(text.charCodeAt(i))) i++;
    if (i === start || text[i++] !== end) return false;
  }
  return i < text.length;
}

const isDigit = (code: number): boolean => code >= 48 && code <= 57;

const ACTOR_ID = recurring(f.checked(f.string(MAX_ACTOR_ID_BYTES), isName, 'an actor ID'));

function writeDot(writer: ByteWriter, { by, count }: Dot): void {
  ACTOR_ID.write(writer, by);
  writeVarint(writer, count);
}

const DOT = f.nested<Dot>(writeDot, (reader) => ({
  by: ACTOR_ID.read(reader, 'by'),
  count: f.positive.read(reader, 'count'),
}));

const SIBLING = f.nested<Sibling>(
  (writer, sibling) => {
    writeDot(writer, sibling);
    VALUE.write(writer, sibling.value);
  },
  (reader) => ({
    by: ACTOR_ID.read(reader, 'by'),
    count: f.positive.read(reader, 'count'),
    value: VALUE.read(reader, 'value'),
  }),
);

/** A version vector. */
export const DOTS: f.Plain<readonly Dot[]> = f.ascending(
  f.list(DOT, { maxCount: MAX_ACTORS, minItemBytes: 3 }),
  ({ by }) => by,
  'actor IDs in ascending order',
);

const SIBLINGS = f.list(SIBLING, { maxCount: MAX_SIBLINGS, minItemBytes: 4 });

/** The record of a key: `1 │ version vector │ siblings`, or `2 │ count │ id │ ticket │ value` for a register. */
export const RECORD: f.Plain<KeyRecord> = f.nested(writeRecord, readRecord);

export function writeRecord(writer: ByteWriter, record: KeyRecord): void {
  if (record.type === 'versions') {
    writeU8(writer, 1);
    DOTS.write(writer, record.seen);
    return SIBLINGS.write(writer, record.siblings);
  }

  const { stamp, value } = record;
  writeU8(writer, 2);
  COUNT.write(writer, stamp.count);
  ID.write(writer, stamp.id);
  REQUEST_ID.write(writer, stamp);
  VALUE.write(writer, value);
}

export function readRecord(reader: ByteReader, field: string): KeyRecord {
  const kind = readU8(reader, field);
  if (kind === 1) {
    const seen = DOTS.read(reader, 'seen');
    const siblings = SIBLINGS.read(reader, 'siblings');
    if (seen.length === 0) throw reader.invalid('seen', 'at least one', 0);

    for (let i = 0; i < siblings.length; i++) {
      const sibling = siblings[i]!;
      if (i > 0 && compareDots(siblings[i - 1]!, sibling) >= 0) {
        throw reader.invalid('siblings', 'dots in ascending order', sibling.count);
      }
      if (!isSeen(seen, sibling)) {
        throw reader.invalid('siblings', 'a dot that the version vector covers', sibling.count);
      }
    }

    return { type: 'versions', seen, siblings };
  }

  if (kind !== 2) throw reader.invalid(field, 'a record kind 1..2', kind);

  const count = COUNT.read(reader, 'count');
  const id = ID.read(reader, 'id');
  const { incarnation, boot, number } = REQUEST_ID.read(reader, 'stamp');
  const stamp = { count, id, incarnation, boot, number };
  return { type: 'register', stamp, value: VALUE.read(reader, 'value') };
}

const TEXT = f.nullable(KEY);

/** An optional string, which is encoded like a nullable one. */
const OPTIONAL: f.Plain<string | undefined> = {
  write: (writer, text) => TEXT.write(writer, text ?? null),
  read: (reader, field) => TEXT.read(reader, field) ?? undefined,
};

export const MEMBER: f.Plain<QuorumMember> = f.struct<Omit<QuorumMember, 'allowWhitespace'>>({
  id: ID,
  zone: OPTIONAL,
  weight: {
    write: (writer, weight = 1) => writeF64(writer, weight),
    read(reader, field) {
      const weight = readF64(reader, field);
      if (!(weight > 0 && weight <= MAX_WEIGHT)) throw reader.invalid(field, `above 0, at most ${MAX_WEIGHT}`, weight);
      return weight === 1 ? undefined : weight;
    },
  },
  address: OPTIONAL,
  url: OPTIONAL,
});

const PLAN = f.struct<RingPlan>(
  {
    version: f.checked(f.varint, (version) => version > 0 && version <= MAX_VERSION, `1..${MAX_VERSION}`),
    follows: f.u64,
    members: f.list(MEMBER, { maxCount: MAX_NODES, minItemBytes: 13 }),
  },
  ({ members }, reader) => {
    if (members.length === 0) throw reader.invalid('members', 'at least one node', 0);
    for (const [i, { id, zone }] of members.entries()) {
      if (i > 0 && members[i - 1]!.id >= id) throw reader.invalid('members', 'IDs in ascending order', id);
      if ((zone === undefined) !== (members[0]!.zone === undefined)) {
        throw reader.invalid('members', 'a zone on all nodes or on none', id);
      }
    }
  },
);

/** A ring, followed by its hash. A corrupted ring would look like a conflicting one and block the membership change. */
export const RING: f.Plain<RingPlan> = f.nested(
  (writer, ring) => {
    PLAN.write(writer, ring);
    writeU64(writer, ringHashOf(ring));
  },
  (reader) => {
    const ring = PLAN.read(reader, '');
    f.readExpected(reader, 'mark', f.u64, ringHashOf(ring), ', the hash of the ring');
    return ring;
  },
);
