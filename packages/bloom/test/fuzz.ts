/**
 * Fuzzes every decoder with random and mutated inputs, with corrected checksums. Each input must decode or throw a
 * `DecodeError` quickly, without allocating more memory than its size justifies.
 */
import { isDecodeError, openEnvelope, sealEnvelope } from '@dsys/codec';
import { Random } from '@dsys/codec/testing';
import { GuavaBloomFilter } from '../src/compat/guava/index.ts';
import { findParquetBloomFilters, readParquetBloomFilter } from '../src/compat/parquet/index.ts';
import { RedisBloomFilter } from '../src/compat/redisbloom/index.ts';
import { kinds, withPeriods } from './samples.ts';
import { fileOf } from './support.ts';

interface Target {
  readonly name: string;
  readonly read: (bytes: Uint8Array) => { has?(key: string): boolean } | object;
  readonly samples: readonly Uint8Array[];
  /** Makes the checksum right. */
  readonly seal?: (payload: Uint8Array) => Uint8Array;
}

const file = fileOf('vectors/parquet/duckdb-bloom.parquet');
const footerBytes = 8 + new DataView(file.buffer).getUint32(file.length - 8, true);
const header = fileOf('vectors/redis/bf-scalable-0.bin');
const bits = [1, 2, 3, 4].map((i) => fileOf(`vectors/redis/bf-scalable-${i}.bin`));

const targets: readonly Target[] = [
  ...Object.entries(kinds).map(
    ([kind, { fromBytes, samples }]): Target => ({
      name: kind,
      read: fromBytes,
      samples: Object.values(samples).map(
        (sample) => openEnvelope(sample.toBytes(), { kind, versions: [1], maxBytes: 1e6 }).payload,
      ),
      seal: (payload) => sealEnvelope({ kind, version: 1 }, payload),
    }),
  ),
  ...Object.entries(kinds).map(
    ([kind, { fromBytes, samples }]): Target => ({
      name: `${kind}, checksum and all`,
      read: fromBytes,
      samples: Object.values(samples).map((sample) => sample.toBytes()),
    }),
  ),
  {
    name: 'bloom-r, version 2',
    read: kinds['bloom-r']!.fromBytes,
    samples: [openEnvelope(withPeriods().toBytes(), { kind: 'bloom-r', versions: [2], maxBytes: 1e6 }).payload],
    seal: (payload) => sealEnvelope({ kind: 'bloom-r', version: 2 }, payload),
  },
  {
    name: 'parquet filter',
    read: readParquetBloomFilter,
    samples: findParquetBloomFilters(file).map(({ offset, length }) => file.slice(offset, offset + length!)),
  },
  { name: 'parquet footer', read: findParquetBloomFilters, samples: [file.slice(-footerBytes)] },
  { name: 'guava', read: (bytes) => GuavaBloomFilter.fromBytes(bytes), samples: [fileOf('vectors/guava/unicode.bin')] },
  {
    name: 'redisbloom',
    read: (bytes) =>
      RedisBloomFilter.fromChunks([
        { iterator: 1, data: bytes },
        { iterator: 2689, data: Buffer.concat(bits) },
      ]),
    samples: [header],
  },
];

/** Edits of the kind that find mistakes: single bytes set, pieces taken out, put in, doubled. */
function edited(bytes: Uint8Array, random: Random): Uint8Array {
  let edit: Uint8Array = bytes.slice();
  for (let left = 1 + random.below(4); left > 0; left--) {
    const at = random.below(edit.length + 1);
    const count = random.below(9);
    switch (random.below(4)) {
      case 0:
        if (at < edit.length) edit[at] = random.pick([0, 1, 0x7f, 0x80, 0xff, random.below(256)]);
        break;
      case 1:
        edit = Buffer.concat([edit.subarray(0, at), random.bytes(count), edit.subarray(at)]);
        break;
      case 2:
        edit = Buffer.concat([edit.subarray(0, at), edit.subarray(at + count)]);
        break;
      default:
        edit = edit.slice(0, at);
    }
  }
  return new Uint8Array(edit);
}

/** Runs the given number of inputs and returns how many were accepted. On a failure, the error includes the input. */
export function fuzz(runs: number, seed: number): { taken: number } {
  const random = new Random(seed);
  let taken = 0;
  for (let run = 0; run < runs; run++) {
    const target = targets[run % targets.length]!;
    const raw = random.below(4) === 0 ? random.bytes(random.below(200)) : edited(random.pick(target.samples), random);
    const bytes = target.seal?.(raw) ?? raw;
    try {
      const read = target.read(bytes);
      if ('has' in read) read.has?.('key:1');
      taken++;
    } catch (error) {
      if (!isDecodeError(error))
        throw new Error(`${target.name}, run ${run} of seed ${seed}: ${String(error)} for ${bytes.toHex()}`, {
          cause: error,
        });
    }
  }
  return { taken };
}
