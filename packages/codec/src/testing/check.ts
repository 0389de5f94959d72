import { wrongType } from '../bad-option.ts';
import { resolveOptions } from '../option-names.ts';
import type { CheckOptions, CodecUnderTest } from './codec-under-test.ts';
import { LAWS } from './properties.ts';
import { type Tally, Trial } from './trial.ts';

/** One property test ("law") of a codec. */
export interface CodecLaw {
  /** The property, as a test title. */
  readonly name: string;
  /** Throws `CodecLawBroken` at the first case that fails. */
  readonly check: () => Tally;
}

/**
 * Returns the property tests for a codec, so that a test runner can report each one separately.
 *
 * @example
 * ```ts
 * import { type CodecUnderTest, codecLaws } from '@dsys/codec/testing';
 *
 * declare const codec: CodecUnderTest<{ term: number }>;
 * declare function test(name: string, run: () => unknown): void;
 * for (const law of codecLaws(codec)) test(law.name, law.check);
 * ```
 */
export function codecLaws<T>(codec: CodecUnderTest<T>, options: CheckOptions = {}): CodecLaw[] {
  if (typeof codec?.encode !== 'function' || typeof codec.decode !== 'function') {
    throw wrongType('codec', 'an object with `encode`, `decode` and `samples`', codec);
  }
  resolveOptions('codecLaws', options, { seed: true, runs: true, sampleCount: true, only: true });
  return LAWS.map(({ name, check }) => ({
    name,
    check: () => new Trial(name, codec, options).run(check),
  }));
}

/**
 * Runs all property tests. Each sample is decoded about 30 times per byte, or twice that with `inside`. There is no
 * timeout, so your test runner must stop a decoder that never returns.
 *
 * @throws CodecLawBroken at the first failing case.
 * @example
 * ```ts
 * import { ByteReader, ByteWriter, readVarint, writeVarint } from '@dsys/codec';
 * import { checkCodec } from '@dsys/codec/testing';
 *
 * checkCodec<number>({
 *   samples: [0, 300, 2 ** 40],
 *   encode(value) {
 *     const writer = new ByteWriter();
 *     writeVarint(writer, value);
 *     return writer.finish();
 *   },
 *   decode(bytes) {
 *     const reader = new ByteReader(bytes);
 *     const value = readVarint(reader, 'value');
 *     reader.end();
 *     return value;
 *   },
 * });
 * ```
 */
export function checkCodec<T>(codec: CodecUnderTest<T>, options: CheckOptions = {}): Tally {
  const sum: Tally = { cases: 0, refused: 0, accepted: 0, allocated: 0 };
  for (const law of codecLaws(codec, options)) {
    const tally = law.check();
    sum.cases += tally.cases;
    sum.refused += tally.refused;
    sum.accepted += tally.accepted;
    sum.allocated = Math.max(sum.allocated, tally.allocated);
  }

  if (options.only !== undefined && sum.cases === 0) {
    throw new RangeError(
      `the option "only" must name a case of this codec and seed, got ${JSON.stringify(options.only)}`,
    );
  }
  return sum;
}
