import type { Comparison } from './compare.ts';
import type { Difference } from './differences.ts';

/** Summarizes a comparison: the fraction of keys that move, and the reasons. */
export function summarize(a: string, b: string, found: Omit<Comparison, 'sentence'>, nodeCount: number): string {
  return `${a} and ${b} ${describeShare(found)}. ${describeReasons(found, nodeCount)}`;
}

function describeShare({ moved, method, error, sampleSize }: Omit<Comparison, 'sentence'>): string {
  const keys = method === 'keys' ? `of ${sampleSize} keys` : 'of all keys';
  const share = moved === 0 ? `none ${keys}` : `${percent(moved)} ${keys}`;
  const how =
    method === 'exact' ? ' (exact)' : method === 'sampled' ? ` (± ${percent(error)}, ${sampleSize} keys tried)` : '';
  return `send ${share} to different nodes${how}`;
}

function describeReasons({ differences, moved }: Omit<Comparison, 'sentence'>, nodeCount: number): string {
  if (differences.length === 0) {
    return moved === 0 ? 'For these nodes their rules are the same.' : 'Their rules are not described.';
  }
  const reasons = differences.map((difference) => describeDifference(difference, nodeCount)).join('; ');
  return `${moved === 0 ? 'Their rules differ all the same' : 'The reason'}: ${reasons}.`;
}

function describeDifference(difference: Difference, nodeCount: number): string {
  switch (difference.rule) {
    case 'key-hash':
      return `keys are hashed by ${difference.a} and by ${difference.b}`;
    case 'point-hash':
      return `points are hashed by ${difference.a} and by ${difference.b}`;
    case 'label':
      return `points are labelled differently for ${difference.nodes} of ${nodeCount} nodes (${difference.node}: "${difference.a}-k" and "${difference.b}-k")`;
    case 'point-count':
      return `${difference.nodes} of ${nodeCount} nodes have other numbers of points (${difference.node}: ${difference.a} and ${difference.b})`;
    case 'search':
      return `the owning point is ${describeSearch(difference.a)} and ${describeSearch(difference.b)}`;
    case 'ties':
      return `at ${difference.positions} positions two nodes have a point, and another one wins (${difference.a}, ${difference.b})`;
    case 'strategy':
      return `they are different strategies, ${difference.a} and ${difference.b}`;
    default:
      return unreachable(difference);
  }
}

const describeSearch = (search: string): string =>
  search === 'nearest'
    ? 'the nearest one'
    : search === 'above'
      ? 'the first one above the key'
      : 'the first one at or above the key';

/**
 * Formats a fraction as a percentage: with one decimal place from 10 % up, and with two significant digits below that.
 */
function percent(share: number): string {
  const value = 100 * share;
  if (value >= 99.995 && value < 100) return 'over 99.99 %';
  return `${value >= 10 ? value.toFixed(1) : Number(value.toPrecision(2))} %`;
}

function unreachable(difference: never): never {
  throw new TypeError(`unknown kind of difference: ${JSON.stringify(difference)}`);
}
