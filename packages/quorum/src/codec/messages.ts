/**
 * Wire format of messages between nodes. Every message starts with this header:
 *
 *     version │ highest version that the sender reads │ cluster name │ hash of n and prefixes, 8 bytes │ stage │ ring hash, 8 bytes │ kind
 *
 * In version 2, the sender's epoch and disk ID precede the kind. The header lets a node reject frames from another cluster or ring. See `ring-transition.ts`.
 */
import {
  ByteReader,
  ByteWriter,
  readU8,
  readU16,
  readU32,
  writeFixedBytes,
  writerPool,
  writeU8,
  writeU16,
  writeU32,
  writeU64,
} from '@dsys/codec';
import * as f from '@dsys/codec/schema';
import { FAN_OUT } from '../anti-entropy/merkle-tree.ts';
import type { Placement } from '../configuration/cluster.ts';
import type { KeyDigest, ListedKey, QuorumMessage, RefusalReason, TreeNodeHash } from '../message.ts';
import type { RingPosition } from '../rebalancing/ring-transition.ts';
import { COUNT, DOTS, FENCES, HINT_TARGET, IDS, KEY, RECORD, REQUEST_ID, RING, VALUE } from './fields.ts';
import { MAX_CLUSTER_BYTES, MAX_KEYS, MAX_PAGE_KEYS, TOPOLOGY_VERSION, VERSION } from './limits.ts';
import { BALLOT, COUNTER, DISK, EPOCH, PREFIX, TOPOLOGY, VOTE } from './topology.ts';

type ClusterIdentity = Pick<Placement, 'cluster' | 'rules'>;

const U48: f.Plain<number> = {
  write(writer, value) {
    writeU32(writer, value % 2 ** 32);
    writeU16(writer, Math.floor(value / 2 ** 32));
  },
  read: (reader, field) => readU32(reader, field) + readU16(reader, field) * 2 ** 32,
};

const since = TOPOLOGY_VERSION;
const POSITION = f.struct<RingPosition>({
  stage: f.varint,
  mark: f.u64,
  epoch: f.since(since, COUNTER),
  diskId: f.since(since, f.positive),
});
const CLUSTER = f.string(MAX_CLUSTER_BYTES);
const KEYS = f.list(KEY, { maxCount: MAX_KEYS, minItemBytes: 2 });
const DIGESTS = f.list(f.struct<KeyDigest>({ key: KEY, digest: U48 }), { maxCount: MAX_KEYS, minItemBytes: 8 });
/** The keys of a leaf, truncated to what one message can hold. */
const LEAF_DIGESTS: typeof DIGESTS = {
  ...DIGESTS,
  write: (writer, keys) => DIGESTS.write(writer, keys.slice(0, MAX_KEYS)),
};
const SUM = f.struct<TreeNodeHash>({ place: f.u8, sum: f.checked(U48, (sum) => sum !== 0, 'a nonzero hash') });
const SUMS = f.ascending(
  f.list(SUM, { maxCount: FAN_OUT, minItemBytes: 7 }),
  ({ place }) => place,
  'indexes in ascending order',
);

const FIRST_REASONS = f.oneOf<RefusalReason>(['full', 'siblings']);
const REASONS = f.oneOf<RefusalReason>(['full', 'siblings', 'quota', 'size', 'entries', 'counter']);
/** Version 1 only distinguishes a full node from a full key. */
const REASON: f.Plain<RefusalReason> = {
  write(writer, reason) {
    if (writer.formatVersion >= since) {
      REASONS.write(writer, reason);
    } else {
      FIRST_REASONS.write(writer, reason === 'full' || reason === 'quota' ? 'full' : 'siblings');
    }
  },
  read: (reader, field) => (reader.formatVersion >= since ? REASONS : FIRST_REASONS).read(reader, field),
};
const PAGE_SIZE = f.checked(f.upTo(MAX_PAGE_KEYS), (limit) => limit > 0, 'at least 1');
const PAGE = f.list(f.struct<ListedKey>({ key: KEY, record: RECORD }), { maxCount: MAX_PAGE_KEYS, minItemBytes: 6 });
const OPTIONAL_REQUEST_ID = f.nullable(REQUEST_ID);
const OPTIONAL_COUNT = f.nullable(COUNT);
const OF_BALLOT = { base: EPOCH, ballot: BALLOT };

const MESSAGES = f.kinds<QuorumMessage, Pick<QuorumMessage, 'at' | 'reads'>>('message', {
  read: { kind: 1, fields: { ticket: REQUEST_ID, key: KEY } },
  update: { kind: 2, fields: { ticket: REQUEST_ID, key: KEY, value: VALUE, context: DOTS, over: f.nullable(RECORD) } },
  store: {
    kind: 3,
    write(writer, { ticket, sentAt, home, key, record }) {
      OPTIONAL_REQUEST_ID.write(writer, ticket);
      REQUEST_ID.write(writer, sentAt);
      HINT_TARGET.write(writer, home);
      KEY.write(writer, key);
      RECORD.write(writer, record);
    },
    read: (reader, { at }) => ({
      type: 'store',
      at,
      ticket: OPTIONAL_REQUEST_ID.read(reader, 'ticket'),
      sentAt: REQUEST_ID.read(reader, 'sentAt'),
      home: HINT_TARGET.read(reader, 'home'),
      key: KEY.read(reader, 'key'),
      record: RECORD.read(reader, 'record'),
    }),
  },
  found: { kind: 4, fields: { ticket: REQUEST_ID, record: f.nullable(RECORD), above: COUNT } },
  stored: {
    kind: 5,
    write(writer, { ticket, newer }) {
      REQUEST_ID.write(writer, ticket);
      OPTIONAL_COUNT.write(writer, newer);
    },
    read: (reader, { at }) => ({
      type: 'stored',
      at,
      ticket: REQUEST_ID.read(reader, 'ticket'),
      newer: OPTIONAL_COUNT.read(reader, 'newer'),
    }),
  },
  refused: { kind: 6, fields: { ticket: REQUEST_ID, reason: REASON } },
  sums: { kind: 7, fields: { branch: f.nullable(f.u8), sums: SUMS } },
  keys: { kind: 8, fields: { leaf: f.u16, keys: LEAF_DIGESTS } },
  want: { kind: 9, fields: { keys: KEYS } },
  collect: {
    kind: 10,
    fields: { ticket: REQUEST_ID, step: f.oneOf(['have', 'stop', 'fence', 'drop']), keys: DIGESTS, fences: FENCES },
  },
  collected: { kind: 11, fields: { ticket: REQUEST_ID, keys: KEYS, upTo: REQUEST_ID } },
  ring: { kind: 12, fields: { now: RING, next: f.nullable(RING), choice: f.varint, lost: IDS, asks: f.bool } },
  offer: { kind: 13, fields: { ticket: REQUEST_ID, keys: DIGESTS } },
  move: { kind: 14, fields: { ticket: REQUEST_ID, key: KEY, record: RECORD } },
  lacks: { kind: 15, fields: { ticket: REQUEST_ID, keys: KEYS } },
  list: { kind: 16, since, fields: { ticket: REQUEST_ID, prefix: PREFIX, after: f.nullable(KEY), limit: PAGE_SIZE } },
  listed: { kind: 17, since, fields: { ticket: REQUEST_ID, keys: PAGE, last: f.nullable(KEY) } },
  progress: {
    kind: 18,
    since,
    fields: {
      base: EPOCH,
      isDone: f.bool,
      isPrefixUsed: f.bool,
      candidate: f.varint,
      firstDiskId: f.varint,
      asks: f.bool,
    },
  },
  decided: { kind: 19, since, fields: { topology: TOPOLOGY } },
  prepare: { kind: 20, since, fields: OF_BALLOT },
  promise: { kind: 21, since, fields: { ...OF_BALLOT, vote: VOTE, disk: DISK } },
  accept: { kind: 22, since, fields: { ...OF_BALLOT, value: TOPOLOGY } },
  accepted: { kind: 23, since, fields: OF_BALLOT },
  outbid: { kind: 24, since, fields: { ...OF_BALLOT, round: COUNTER } },
});

const writerFor = /* @__PURE__ */ writerPool();

/** Encodes one frame for a node of this cluster. Throws `EncodeError` if a field exceeds its limit. */
export function encodeMessage(of: ClusterIdentity, message: QuorumMessage): Uint8Array {
  const writer = writerFor(0);
  const version = versionOf(message.at);
  const { reads = version } = message;
  const head = headOf(of, message.at);
  f.writeFormatVersion(writer, version);
  writeU8(writer, reads);
  writeFixedBytes(writer, head, head.length);
  MESSAGES.write(writer, message);
  return writer.finish();
}

const versionOf = ({ diskId }: RingPosition): number => (diskId === undefined ? VERSION : TOPOLOGY_VERSION);

/** Caches the encoded header per `RingPosition`, because encoding it costs more than the rest of a short message. */
const HEADS: WeakMap<RingPosition, { readonly of: ClusterIdentity; readonly head: Uint8Array }> =
  /* @__PURE__ */ new WeakMap();

function headOf(of: ClusterIdentity, at: RingPosition): Uint8Array {
  const known = HEADS.get(at);
  if (known?.of === of) return known.head;
  const writer = new ByteWriter();
  writer.formatVersion = versionOf(at);
  CLUSTER.write(writer, of.cluster);
  writeU64(writer, of.rules);
  POSITION.write(writer, at);
  const head = writer.finish();
  HEADS.set(at, { of, head });
  return head;
}

/**
 * Decodes one frame. Throws `DecodeError` if it is invalid or from another cluster. The bytes must not be modified
 * afterwards.
 */
export function decodeMessage(of: ClusterIdentity, bytes: Uint8Array): QuorumMessage {
  const reader = new ByteReader(bytes);
  const header = recentHeader(of, reader) ?? readHeader(of, reader);
  const message = MESSAGES.read(reader, header.fields);
  reader.end();
  return header.reads === header.version ? message : { ...message, reads: header.reads };
}

/** A decoded header. */
interface Header {
  readonly of: ClusterIdentity;
  readonly bytes: Uint8Array;
  readonly version: number;
  readonly reads: number;
  readonly fields: { readonly at: RingPosition };
}

/** Recently decoded headers. A peer sends the same header until the epoch changes. */
const RECENT_HEADERS: Header[] = [];
const MAX_RECENT_HEADERS = 8;

/** Skips a header whose bytes equal those of a recent one, and returns that. */
function recentHeader(of: ClusterIdentity, reader: ByteReader): Header | null {
  for (const header of RECENT_HEADERS) {
    if (header.of !== of) continue;
    // The headers of two peers differ at the end, in the disk ID.
    let i = header.bytes.length - 1;
    while (i >= 0 && header.bytes[i] === reader.bytes[i]) i--;
    if (i >= 0) continue;
    reader.offset = header.bytes.length;
    reader.formatVersion = header.version;
    return header;
  }
  return null;
}

function readHeader(of: ClusterIdentity, reader: ByteReader): Header {
  const version = f.readFormatVersion(reader, TOPOLOGY_VERSION);
  const reads = readU8(reader, 'reads');
  if (reads < version) throw reader.invalid('reads', `${version} or more`, reads);
  f.readExpected(reader, 'cluster', CLUSTER, of.cluster);
  f.readExpected(reader, 'mark', f.u64, of.rules, " (the hash of this node's n and prefixes)");
  const fields = { at: POSITION.read(reader, 'at') };
  const header = { of, bytes: new Uint8Array(reader.bytes.subarray(0, reader.offset)), version, reads, fields };
  if (RECENT_HEADERS.unshift(header) > MAX_RECENT_HEADERS) RECENT_HEADERS.pop();
  return header;
}
