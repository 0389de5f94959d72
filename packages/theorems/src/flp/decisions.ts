import { wrongType } from '@dsys/codec';
import { TheoremsError } from '../errors.ts';

/** A value that processes decide. */
export type Decision = string | number | boolean;

/**
 * Returns the value decided in a state, or null. If processes decide individually, it returns one entry per process,
 * with null for the undecided ones.
 */
export type Decided<S> = (state: S) => Decision | null | readonly (Decision | null)[];

/**
 * Returns the decided values. Throws `TypeError` for non-primitive values, because two equal objects would count as
 * different.
 */
export function valuesIn(decided: ReturnType<Decided<unknown>>): Decision[] {
  const values = (Array.isArray(decided) ? decided : [decided]) as readonly (Decision | null)[];
  return values.filter((value) => {
    if (value === null) return false;
    if (typeof value === 'string' || typeof value === 'boolean' || Number.isFinite(value)) return true;
    throw wrongType('the result of decided', 'a string, number or boolean, null, or a list of these', value);
  }) as Decision[];
}

/** Assigns a bit to each decided value, in discovery order. */
export class Ballot {
  readonly values: Decision[] = [];

  /** Returns the bits of a state's decisions, or 0 if there are none. */
  bitsOf(decided: ReturnType<Decided<unknown>>): number {
    let bits = 0;
    for (const value of valuesIn(decided)) bits |= this.bitOf(value);
    return bits;
  }

  /** Returns the values for these bits, sorted as strings. */
  valuesOf(bits: number): Decision[] {
    return this.values.filter((_value, i) => (bits >> i) & 1).sort((a, b) => (`${a}` < `${b}` ? -1 : 1));
  }

  private bitOf(value: Decision): number {
    let place = this.values.indexOf(value);
    if (place === -1) place = this.values.push(value) - 1;
    if (place === 30) {
      throw new TheoremsError(
        'too-many-values',
        'The system decides more than 30 different values, which is the limit. Use fewer input values.',
      );
    }
    return 1 << place;
  }
}
