import {
  ByteReader,
  ByteWriter,
  openEnvelope,
  readF64,
  readList,
  readString,
  readVarint,
  sealEnvelope,
  writeF64,
  writeList,
  writeString,
  writeVarint,
} from '@dsys/codec';
import { xxh64Bytes } from '@dsys/hash';
import { expectJson, RingError } from '../errors.ts';
import { compareUtf8, MAX_ID_BYTES, MAX_WEIGHT, type Member } from '../node.ts';
import type { RingDialect } from './dialect.ts';
import { minPointsOf } from './point-limit.ts';
import { MAX_POINTS } from './points.ts';

/** The output of `JSON.stringify(ring)`, which `Ring.from` reads. */
export interface RingJson {
  /** Identifies the format. */
  readonly kind: 'dsys-ring';
  /** Format version: 2 if the ring has a `weightUnit`, and otherwise 1. */
  readonly version: 1 | 2;
  /** Name of the ring's dialect. */
  readonly dialect: string;
  /** Number of virtual nodes per unit of weight. */
  readonly pointsPerNode: number;
  /** The unit of weight, unless it is 1. */
  readonly weightUnit?: number;
  /** The nodes, in the order of `ring.nodes`. A weight of 1 and an empty zone are omitted. */
  readonly nodes: readonly { readonly id: string; readonly weight?: number; readonly zone?: string }[];
  /** The ring's fingerprint, which is verified on restore. */
  readonly fingerprint: string;
}

/** The serialized fields of a ring. Its points are recomputed from them. */
export interface StoredRing {
  readonly dialect: RingDialect;
  readonly pointsPerNode: number;
  readonly weightUnit: number;
  readonly members: readonly Member[];
}

const KIND = 'ring';
/** Version 2 adds `weightUnit`. A ring without one keeps the bytes and fingerprint of version 1. */
const versionOf = (weightUnit = 1): 1 | 2 => (weightUnit === 1 ? 1 : 2);
const MAX_NAME_BYTES = 255;
/** Minimum encoded size of a node: a one-byte ID, an empty zone, and a weight. */
const MIN_NODE_BYTES = 11;

/**
 * Encodes the payload. Nodes are in the order of `ring.nodes`, so that equal rings
 * have equal bytes.
 *
 *     dialect: string ‖ pointsPerNode: varint ‖ count: varint ‖ count × (id: string ‖ zone: string ‖ weight: float64)
 *     ‖ weightUnit: float64, only in version 2
 */
function payloadOf({ dialect, pointsPerNode, weightUnit, members }: StoredRing): Uint8Array {
  const writer = new ByteWriter();
  writeString(writer, dialect.name, MAX_NAME_BYTES);
  writeVarint(writer, pointsPerNode);
  writeList(writer, members, writeMember);
  if (versionOf(weightUnit) === 2) writeF64(writer, weightUnit);
  return writer.finish();
}

function writeMember(writer: ByteWriter, { id, zone, weight }: Member): void {
  writeString(writer, id, MAX_ID_BYTES);
  writeString(writer, zone, MAX_ID_BYTES);
  writeF64(writer, weight);
}

/** XXH64 of the payload, in hexadecimal. */
export function fingerprintOf(ring: StoredRing): string {
  const payload = payloadOf(ring);
  const lanes = new Uint32Array(2);
  xxh64Bytes(payload, 0, payload.length, lanes);
  return [lanes[1]!, lanes[0]!].map((lane) => lane.toString(16).padStart(8, '0')).join('');
}

/** Serializes a ring into an envelope. */
export function ringBytes(ring: StoredRing): Uint8Array<ArrayBuffer> {
  return sealEnvelope({ kind: KIND, version: versionOf(ring.weightUnit) }, payloadOf(ring));
}

/**
 * Decodes a ring and constructs it with `build`. If `build` rejects the fields (an unsupported weight, or too many
 * points), the bytes count as invalid. Throws `DecodeError`, or `RingError` unknown-dialect if the ring was stored with
 * a different dialect.
 */
export function readRingBytes<R>(bytes: Uint8Array, dialect: RingDialect, build: (stored: StoredRing) => R): R {
  const { payload, version } = openEnvelope(bytes, { kind: KIND, versions: [1, 2], maxBytes: 2 ** 31 });
  const reader = new ByteReader(payload);
  checkDialect(readString(reader, 'dialect', MAX_NAME_BYTES), dialect);

  const pointsPerNode = readVarint(reader, 'pointsPerNode');
  // The unit comes last, but is needed first to refuse an oversized list before all of it is decoded.
  const weightUnit = version === 2 ? readF64(new ByteReader(payload.subarray(-8)), 'weightUnit') : 1;
  const pointsPerWeight = Math.min(pointsPerNode, dialect.pointsPerNode.max) / weightUnit;

  let points = 0;
  let previous = '';

  const readMember = (): Member => {
    const id = readString(reader, 'id', MAX_ID_BYTES);
    if (dialect.ties === 'id' && compareUtf8(previous, id) >= 0) {
      throw reader.invalid('id', `an ID that sorts after ${JSON.stringify(previous)}`, id);
    }

    previous = id;
    const zone = readString(reader, 'zone', MAX_ID_BYTES);
    const weight = readF64(reader, 'weight');
    if (!(weight > 0 && weight <= MAX_WEIGHT)) throw reader.invalid('weight', `above 0, at most ${MAX_WEIGHT}`, weight);

    points += minPointsOf(dialect, weight, pointsPerWeight);
    if (points > MAX_POINTS) {
      throw reader.invalid('weight', `a ring of at most ${MAX_POINTS} points`, `at least ${points} up to this node`);
    }
    return { id, weight, zone };
  };

  const members = readList(reader, 'nodes', { maxCount: MAX_POINTS, minItemBytes: MIN_NODE_BYTES }, readMember);
  if (version === 2) readF64(reader, 'weightUnit');
  if (versionOf(weightUnit) !== version) throw reader.invalid('weightUnit', 'a value other than 1', weightUnit);

  reader.end();
  try {
    return build({ dialect, pointsPerNode, weightUnit, members });
  } catch (error) {
    // Errors for invalid values have a code. Any other error is a bug.
    if ((error as { code?: unknown }).code === undefined) throw error;
    throw reader.invalid('payload', 'a ring', (error as Error).message);
  }
}

/** Returns the JSON form of a ring. */
export function ringJson(ring: StoredRing & { readonly fingerprint: string }): RingJson {
  const nodes = ring.members.map(({ id, weight, zone }) => ({
    id,
    ...(weight === 1 ? {} : { weight }),
    ...(zone === '' ? {} : { zone }),
  }));
  const { dialect, pointsPerNode, weightUnit, fingerprint } = ring;
  const version = versionOf(weightUnit);
  const unit = version === 2 ? { weightUnit } : {};
  return { kind: 'dsys-ring', version, dialect: dialect.name, pointsPerNode, ...unit, nodes, fingerprint };
}

/**
 * Validates the top-level fields of a ring's JSON. Invalid nodes are detected during construction or by the
 * fingerprint.
 */
export function checkRingJson(json: RingJson, dialect: RingDialect): void {
  expectJson(typeof json === 'object' && json !== null, 'ring', 'an object', json);
  expectJson(json.kind === 'dsys-ring', 'kind', '"dsys-ring"', json.kind);
  const version = versionOf(json.weightUnit);
  expectJson(json.version === version, 'version', `${version}`, json.version);
  checkDialect(json.dialect, dialect);
  expectJson(Array.isArray(json.nodes), 'nodes', 'an array', json.nodes);
}

/** Throws unless the given dialect matches the stored dialect name. */
export function checkDialect(stored: string, dialect: RingDialect): void {
  if (stored !== dialect.name) {
    throw new RingError(
      'unknown-dialect',
      `the data was stored with the dialect ${String(stored)}, but the dialect option is ${dialect.name}; pass the matching dialect`,
    );
  }
}
