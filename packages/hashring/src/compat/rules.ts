import type { RingDialect } from '../ring/dialect.ts';

/** A description of a dialect's rules, which {@link compare} uses to explain differences. */
export interface DialectRules {
  /** The program and version that the dialect reproduces. */
  readonly program: string;
  /** Name of the key hash. Equal names mean equal functions, which allows an exact comparison. */
  readonly keyHash: string;
  /** Name of the hash that maps a point's label to its position. */
  readonly pointHash: string;
  /** Returns a node's label without the point number: `10.0.0.1:11212` for the label `10.0.0.1:11212-k`. */
  labelOf(id: string): string;
}

/** A dialect of another client: a `RingDialect` that also describes its rules. */
export interface CompatDialect extends RingDialect {
  /** Describes the dialect's rules. */
  readonly rules: DialectRules;
}

/** Returns the `pointsPerNode` bounds of a client with a fixed point count. */
export const fixedPoints = (count: number): RingDialect['pointsPerNode'] => ({
  min: count,
  max: count,
  default: count,
});

/** The valid weights for clients that parse a weight as a C integer. */
export const INTEGER_WEIGHTS: RingDialect['weight'] = { min: 1, max: 1_000_000, integer: true };
