/**
 * Detects a forgotten `--key-type`. A filter does not record the type of its keys, and with the wrong type they appear
 * absent.
 *
 * A line that is absent as text, but present as another type, may be a false positive. So the check fails only if the
 * first lines have far more of those than the filter's false positive rate explains.
 */
import type { BloomFilter } from '@dsys/bloom';
import { usageError } from '../../shared/exit.ts';
import { type KeyValue, parseKey } from '../../shared/key.ts';
import { type PackedLines, unpack } from '../../shared/packed-lines.ts';
import { count } from '../../shared/table.ts';

const SAMPLE_LINES = 1_000;
/** The highest probability of a refusal that is caused by false positives. */
const MAX_CHANCE = 1e-9;
/** A small filter has more false positives than its share of set bits suggests, so no lower rate is assumed. */
const MIN_RATE = 0.005;

/** The distinct keys of one type whose lines are absent as text. */
interface Evidence {
  readonly type: 'integer' | 'hex';
  readonly keys: Set<string>;
  presentCount: number;
}

export class KeyTypeCheck {
  private readonly filter: BloomFilter;
  private readonly path: string;
  /** An upper bound on the filter's false positive rate, whose estimate is not exact. */
  private readonly rate: number;
  private readonly evidence: readonly Evidence[] = [
    { type: 'integer', keys: new Set(), presentCount: 0 },
    { type: 'hex', keys: new Set(), presentCount: 0 },
  ];
  private remainingLines = SAMPLE_LINES;

  constructor(filter: BloomFilter, path: string, estimatedRate: number) {
    this.filter = filter;
    this.path = path;
    this.rate = Math.max(MIN_RATE, Math.min(2 * estimatedRate, (1 + estimatedRate) / 2));
  }

  /** Whether later lines can no longer fail the check. */
  get isDone(): boolean {
    return this.remainingLines === 0;
  }

  /**
   * Throws a usage error if the lines so far are clearly present as another type.
   *
   * @param found - For each line, whether the filter has it as text.
   */
  add({ bytes, offsets }: PackedLines, found: Uint8Array): void {
    if (this.isDone) return;

    const sample = unpack({ bytes, offsets: offsets.subarray(0, this.remainingLines + 1) });
    this.remainingLines -= sample.length;
    const absent = sample.filter((_, i) => found[i] === 0);

    for (const evidence of this.evidence) {
      for (const line of absent) this.record(evidence, line);

      const { type, keys, presentCount } = evidence;
      if (chanceOfAtLeast(presentCount, keys.size, this.rate) > MAX_CHANCE) continue;
      throw usageError(
        `--key-type is missing: ${count(presentCount)} of the first lines are in ${this.path} as ${type} keys, but not as text`,
        `Pass --key-type ${type} if the filter was built with it, or --key-type text to look up the lines as text.`,
      );
    }
  }

  private record(evidence: Evidence, line: Uint8Array): void {
    const key = otherKeyOf(line, evidence.type);
    if (key === undefined) return;

    // A repeated key would repeat its false positive.
    const name = typeof key === 'bigint' ? String(key) : key.join();
    if (evidence.keys.has(name)) return;

    evidence.keys.add(name);
    if (this.filter.has(key)) evidence.presentCount++;
  }
}

function otherKeyOf(line: Uint8Array, type: Evidence['type']): KeyValue | undefined {
  // As hex, the number 3132 is the text "12", which a filter of numbers as text may well have.
  if (type === 'hex' && /^[\d\s]*$/.test(new TextDecoder().decode(line))) return undefined;
  return parseKey(line, type);
}

/** The Chernoff bound on the probability of at least `hits` successes in independent trials with the given rate. */
function chanceOfAtLeast(hits: number, trials: number, rate: number): number {
  if (hits <= rate * trials) return 1;

  const share = hits / trials;
  const misses = trials - hits;
  const ofMisses = misses === 0 ? 0 : misses * Math.log((1 - rate) / (1 - share));
  return Math.exp(hits * Math.log(rate / share) + ofMisses);
}
