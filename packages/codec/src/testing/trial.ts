import { isDecodeError } from '../errors.ts';
import { isError } from '../realms.ts';
import { AllocationMeter, AllocationRefused } from './allocation.ts';
import type { CheckOptions, CodecUnderTest } from './codec-under-test.ts';
import { CodecLawBroken, toHex } from './conformance-error.ts';
import { deepEqual } from './equal.ts';
import { Random } from './random.ts';

/** A sample value and its encoding. */
export interface Sample<T> {
  readonly value: T;
  readonly bytes: Uint8Array;
}

/** Statistics of one property test, or of all of them. */
export interface Tally {
  /** Number of cases run. */
  cases: number;
  /** Number of mutated inputs that were rejected. */
  refused: number;
  /** Number of mutated inputs that were valid encodings of another value. */
  accepted: number;
  /** Largest allocation total for one mutated input, in bytes. */
  allocated: number;
}

/** Tests one law on one codec. It runs the cases, counts them, and throws `CodecLawBroken` at the first that fails. */
export class Trial<T> {
  readonly codec: CodecUnderTest<T>;
  readonly tally: Tally = { cases: 0, refused: 0, accepted: 0, allocated: 0 };
  readonly #law: string;
  readonly #options: Required<Omit<CheckOptions, 'only'>>;
  readonly #only: string | undefined;
  readonly #meter = new AllocationMeter();

  constructor(law: string, codec: CodecUnderTest<T>, { seed = 1, runs = 1000, sampleCount = 25, only }: CheckOptions) {
    this.codec = codec;
    this.#law = law;
    this.#options = { seed, runs, sampleCount };
    this.#only = only;
  }

  get runs(): number {
    return this.#options.runs;
  }

  /** Returns a generator that depends only on the seed, so that every property sees the same samples. */
  random(): Random {
    return new Random(this.#options.seed);
  }

  samples(): readonly Sample<T>[] {
    const { samples } = this.codec;
    const random = this.random();
    const { sampleCount } = this.#options;
    const values = typeof samples === 'function' ? Array.from({ length: sampleCount }, () => samples(random)) : samples;
    if (values.length === 0) throw new RangeError('samples must not be empty: nothing would be tested');
    return values.map((value, i) => ({ value, bytes: this.#encoded(value, i) }));
  }

  /** Runs the law with the meter in place. */
  run(check: (trial: Trial<T>) => void): Tally {
    this.#meter.installed(() => check(this));
    return this.tally;
  }

  /** Runs one case, unless `only` names another. */
  case(id: string, bytes: Uint8Array, check: (broken: (what: string) => never) => void): void {
    if (this.#only !== undefined && this.#only !== id) return;
    this.tally.cases++;
    check((what) => this.#broken(id, what, bytes));
  }

  /** Decodes a valid encoding. Any error is a violation. */
  decode(bytes: Uint8Array, broken: (what: string) => never): T {
    try {
      return this.codec.decode(bytes);
    } catch (error) {
      return broken(`decode threw ${describe(error)}`);
    }
  }

  encode(value: T, broken: (what: string) => never): Uint8Array {
    try {
      return this.codec.encode(value);
    } catch (error) {
      return broken(`encode threw ${describe(error)}`);
    }
  }

  equal(a: T, b: T): boolean {
    return (this.codec.equal ?? deepEqual)(a, b);
  }

  /**
   * Decodes a mutated input. `decode` must reject it with a `DecodeError` and stay within the allocation limit. With
   * `mayAccept`, it may also accept the input if the decoded value encodes to the same bytes.
   */
  attack(id: string, bytes: Uint8Array, mayAccept: boolean): void {
    this.case(id, bytes, (broken) => {
      const limit = this.codec.maxAllocation ?? Math.max(2 ** 20, 16 * bytes.length);
      let value: T | undefined;
      let thrown: { readonly error: unknown } | null = null;
      try {
        value = withoutStacks(() => this.#meter.within(limit, () => this.codec.decode(bytes.slice())));
      } catch (error) {
        thrown = { error };
      }

      const { asked } = this.#meter;
      this.tally.allocated = Math.max(this.tally.allocated, asked);
      if (asked > limit || thrown?.error instanceof AllocationRefused) {
        broken(`decode allocated ${asked} bytes, more than the limit of ${limit}`);
      }

      if (thrown !== null) {
        this.tally.refused++;
        checkRefusal(thrown.error, bytes.length, broken);
        return;
      }

      this.tally.accepted++;
      if (!mayAccept) broken('decode accepted invalid input');
      const again = this.encode(value as T, broken);
      if (!sameBytes(again, bytes)) broken(`decode accepted non-canonical input; the value encodes to ${toHex(again)}`);
    });
  }

  #encoded(value: T, index: number): Uint8Array {
    try {
      return this.codec.encode(value).slice();
    } catch (error) {
      return this.#broken(`sample/${index}`, `encode threw ${describe(error)}`, null);
    }
  }

  #broken(id: string, what: string, bytes: Uint8Array | null): never {
    throw new CodecLawBroken({ law: this.#law, case: id, what, options: this.#options, bytes });
  }
}

/** Most cases end in an error whose stack is never read, and capturing it takes longer than the decoding. */
function withoutStacks<T>(work: () => T): T {
  const limit: unknown = Reflect.get(Error, 'stackTraceLimit');
  Reflect.set(Error, 'stackTraceLimit', 0);
  try {
    return work();
  } finally {
    Reflect.set(Error, 'stackTraceLimit', limit);
  }
}

function checkRefusal(error: unknown, byteCount: number, broken: (what: string) => never): void {
  if (!isDecodeError(error)) broken(`decode threw ${describe(error)} rather than a DecodeError`);
  const { offset, field, expected, found, message } = error;
  if (!(Number.isInteger(offset) && offset >= 0 && offset <= byteCount)) {
    broken(`the DecodeError reports offset ${offset}, but the input has ${byteCount} bytes: ${message}`);
  }
  for (const [name, text] of Object.entries({ field, expected, found })) {
    if (typeof text !== 'string' || text === '') broken(`the DecodeError has no ${name}: ${message}`);
  }
}

/** Whether two byte strings are the same. */
export function sameBytes(a: Uint8Array, b: Uint8Array): boolean {
  return a.length === b.length && a.every((byte, i) => byte === b[i]);
}

function describe(error: unknown): string {
  return isError(error) ? `${error.name}: ${error.message}` : String(error);
}
