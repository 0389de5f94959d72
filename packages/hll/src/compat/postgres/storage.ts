/**
 * The serialized form of postgresql-hll (STORAGE.md of aggregateknowledge/hll-storage-spec, version 1), big-endian
 * throughout:
 *
 *     ┌─────────────────┬─────────────────────┬─────────────────────────────┬──────
 *     │ version 1, type │ width − 1, log2m    │ 0, sparse on, threshold     │ data
 *     │   4 bits each   │ 3 bits and 5 bits   │ 1 bit, 1 bit and 6 bits     │
 *     └─────────────────┴─────────────────────┴─────────────────────────────┴──────
 *
 *     type 1  EMPTY      nothing
 *          2  EXPLICIT   hashes of 64 bits, ascending as signed integers
 *          3  SPARSE     for every register above 0: its index in log2m bits, its value in `width`
 *          4  FULL       every register in `width` bits
 *
 * The threshold field limits the number of hashes in the EXPLICIT representation. 0 disables that representation, 63
 * allows as many hashes as fit in the size of FULL, and any other n allows 2^(n−1).
 */
import { ByteReader, readFixedBytes, readU8 } from '@dsys/codec';
import { Registers } from '../../hyperloglog/registers.ts';
import { BitReader, BitWriter } from './bits.ts';

/** The parameters of all sketches in a column. Two sketches can be merged only if all four are the same. */
export interface PostgresParameters {
  /**
   * Base-2 logarithm of the number of registers (`log2m`), 4 to 17.
   *
   * @defaultValue 11
   */
  readonly precision: number;
  /**
   * Register width in bits (`regwidth`), 1 to 7.
   *
   * @defaultValue 5
   */
  readonly registerBits: number;
  /**
   * Maximum number of full hashes to keep (`expthresh`): 0, a power of two up to 8192, or `'auto'` (−1 in SQL).
   *
   * @defaultValue `'auto'`
   */
  readonly explicitThreshold: number | 'auto';
  /**
   * Whether the sparse representation is enabled (`sparseon`).
   *
   * @defaultValue true
   */
  readonly sparse: boolean;
}

/** The extension's storage representations: no data, full hashes, only the nonzero registers, or all registers. */
export type PostgresRepresentation = 'empty' | 'explicit' | 'sparse' | 'full';

/** The state of a sketch: either hashes or registers; the other is null. An empty list of hashes is EMPTY. */
export interface PostgresState {
  readonly explicit: Set<bigint> | null;
  readonly registers: Registers | null;
}

const HEADER_BYTES = 3;
const AUTO = 63;
/** Maximum number of hashes that the extension's buffer of 128 kB holds. */
const MAX_EXPLICIT = 16_383;
const TYPES: readonly PostgresRepresentation[] = ['empty', 'explicit', 'sparse', 'full'];

/** Returns the maximum number of hashes in the EXPLICIT representation. */
export function explicitCapacity({ precision, registerBits, explicitThreshold }: PostgresParameters): number {
  if (explicitThreshold !== 'auto') return Math.min(explicitThreshold, MAX_EXPLICIT);
  return Math.min(Math.floor(fullBytes(precision, registerBits) / 8), MAX_EXPLICIT);
}

const fullBytes = (precision: number, registerBits: number): number => Math.ceil((registerBits * 2 ** precision) / 8);

/** Reads the serialized form. Throws `DecodeError` for bytes that the extension would reject, or would never write. */
export function readStorage(bytes: Uint8Array): {
  parameters: PostgresParameters;
  state: PostgresState;
  type: PostgresRepresentation;
} {
  const reader = new ByteReader(bytes);
  const head = readU8(reader, 'version');
  if (head >>> 4 !== 1) throw reader.invalid('version', '1', head >>> 4, 'decode-unknown-version');

  const type = TYPES[(head & 15) - 1];
  if (type === undefined) throw reader.invalid('type', '1 (empty) to 4 (full)', head & 15);

  const shape = readU8(reader, 'log2m');
  const registerBits = (shape >>> 5) + 1;
  const precision = shape & 31;
  if (precision < 4 || precision > 17) throw reader.invalid('log2m', '4..17', precision);
  if (registerBits > 7) throw reader.invalid('regwidth', '1..7', registerBits);

  const flags = readU8(reader, 'expthresh');
  const threshold = flags & 63;
  if (flags > 127 || (threshold > 14 && threshold !== AUTO)) throw reader.invalid('expthresh', '0..14, or 63', flags);

  const parameters: PostgresParameters = {
    precision,
    registerBits,
    explicitThreshold: threshold === AUTO ? 'auto' : threshold === 0 ? 0 : 2 ** (threshold - 1),
    sparse: (flags & 64) !== 0,
  };
  return { parameters, state: readState(reader, type, parameters), type };
}

function readState(reader: ByteReader, type: PostgresRepresentation, parameters: PostgresParameters): PostgresState {
  const { precision, registerBits } = parameters;
  const data = readFixedBytes(reader, 'data', reader.remaining);
  reader.fieldOffset = HEADER_BYTES;

  if (type === 'empty') {
    if (data.length > 0) throw reader.invalid('data', 'nothing', `${data.length} bytes`, 'decode-trailing-bytes');
    return { explicit: new Set(), registers: null };
  }

  if (type === 'explicit') {
    return { explicit: readExplicit(reader, data, explicitCapacity(parameters)), registers: null };
  }

  const registers = new Registers(precision);
  const bits = new BitReader(data);
  if (type === 'full') {
    const byteCount = fullBytes(precision, registerBits);
    if (data.length !== byteCount) throw reader.invalid('data', `${byteCount} bytes`, data.length);
    fill(reader, registers, data, registerBits);
  } else {
    const chunk = precision + registerBits;
    const count = Math.floor((data.length * 8) / chunk);
    if (data.length !== Math.ceil((count * chunk) / 8) || count > 2 ** precision) {
      throw reader.invalid(
        'data',
        `a whole number of ${chunk}-bit entries, not exceeding the number of registers`,
        `${data.length} bytes`,
      );
    }

    let before = -1;
    for (let i = 0; i < count; i++) {
      const index = bits.read(precision);
      if (index <= before) throw reader.invalid('data', 'registers in ascending order', index, 'decode-not-canonical');
      before = index;
      const value = bits.read(registerBits);
      if (value === 0) throw reader.invalid('data', 'registers above 0', value, 'decode-not-canonical');
      put(reader, registers, index, value);
    }
  }

  bits.end(reader);
  return { explicit: null, registers };
}

/**
 * Unpacks FULL data into the 6-bit layout, writing four registers (three bytes) at a time. The caller must have checked
 * the length of `data`.
 */
function fill(reader: ByteReader, { precision, bytes }: Registers, data: Uint8Array, width: number): void {
  const max = 65 - precision;
  const mask = (1 << width) - 1;
  let from = 0;
  let bits = 0;
  let count = 0; // Number of unconsumed low bits in `bits`.

  for (let at = 0; at < bytes.length - 1; at += 3) {
    let four = 0;
    for (let shift = 0; shift < 24; shift += 6) {
      if (count < width) {
        bits = (bits << 8) | data[from++]!;
        count += 8;
      }
      count -= width;
      const value = (bits >>> count) & mask;
      if (value > max) throw reader.invalid('data', `values up to ${max}`, value);
      four |= value << shift;
    }

    bytes[at] = four;
    bytes[at + 1] = four >>> 8;
    bytes[at + 2] = four >>> 16;
  }
}

function put(reader: ByteReader, registers: Registers, index: number, value: number): void {
  if (value > 65 - registers.precision) throw reader.invalid('data', `values up to ${65 - registers.precision}`, value);
  if (value > 0) registers.raise(index, value);
}

function readExplicit(reader: ByteReader, data: Uint8Array, capacity: number): Set<bigint> {
  const count = data.length / 8;
  if (!Number.isInteger(count)) throw reader.invalid('data', 'a multiple of 8 bytes', `${data.length} bytes`);
  if (count > capacity) throw reader.invalid('data', `at most ${capacity} hashes`, count, 'decode-too-large');

  const view = new DataView(data.buffer, data.byteOffset, data.length);
  const hashes = new Set<bigint>();
  let before: bigint | null = null;
  for (let i = 0; i < count; i++) {
    const hash = view.getBigInt64(8 * i);
    if (before !== null && hash <= before) {
      throw reader.invalid('data', 'hashes in ascending order', hash, 'decode-not-canonical');
    }
    before = hash;
    hashes.add(hash);
  }

  return hashes;
}

/** Writes a state in the given representation, which must be able to hold it. */
export function writeStorage(
  type: PostgresRepresentation,
  { precision, registerBits, explicitThreshold, sparse }: PostgresParameters,
  { explicit, registers }: PostgresState,
): Uint8Array<ArrayBuffer> {
  const filled = registers === null ? 0 : 2 ** precision - registers.histogram()[0]!;
  const dataBytes =
    type === 'explicit'
      ? 8 * explicit!.size
      : type === 'sparse'
        ? Math.ceil((filled * (precision + registerBits)) / 8)
        : type === 'full'
          ? fullBytes(precision, registerBits)
          : 0;

  const bytes = new Uint8Array(HEADER_BYTES + dataBytes);
  const threshold =
    explicitThreshold === 'auto' ? AUTO : explicitThreshold === 0 ? 0 : Math.log2(explicitThreshold) + 1;
  bytes[0] = 0x10 | (TYPES.indexOf(type) + 1);
  bytes[1] = ((registerBits - 1) << 5) | precision;
  bytes[2] = (sparse ? 64 : 0) | threshold;

  const data = bytes.subarray(HEADER_BYTES);
  if (type === 'explicit') {
    const view = new DataView(bytes.buffer);
    let at = HEADER_BYTES;
    for (const hash of BigInt64Array.from(explicit!).sort()) {
      view.setBigInt64(at, hash);
      at += 8;
    }
  }

  if (type === 'sparse' || type === 'full') {
    const bits = new BitWriter(data);
    const m = 2 ** precision;
    for (let index = 0; index < m; index++) {
      const value = registers!.get(index);
      if (type === 'sparse' && value === 0) continue;
      if (type === 'sparse') bits.write(index, precision);
      bits.write(value, registerBits);
    }
    bits.end();
  }

  return bytes;
}

/** Whether the extension would choose SPARSE over FULL for this number of nonzero registers. */
export function isSparse({ precision, registerBits, sparse }: PostgresParameters, filled: number): boolean {
  return sparse && filled * (precision + registerBits) < 2 ** precision * registerBits;
}
