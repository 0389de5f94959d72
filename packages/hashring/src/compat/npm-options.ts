import type { OptionNames } from '@dsys/codec';
import { outOfRange } from '../errors.ts';

/** The third argument of npm `hashring`. */
export interface NpmHashringOptions {
  /**
   * Digests per server of average weight.
   *
   * @defaultValue 40
   */
  readonly 'vnode count'?: number;
  /**
   * Points per digest, at most 64.
   *
   * @defaultValue 4
   */
  readonly replicas?: number;
  /** `'hash_ring'` selects 3 points per digest, and any other value selects 4. Overrides `replicas`. */
  readonly compatibility?: string;
  /** For a server on this port, only the host is hashed. */
  readonly 'default port'?: number;
  /**
   * Maximum number of cached lookups, preferably even. A cache hit takes a tenth of the time. Use 0 if keys do not
   * repeat.
   *
   * @defaultValue 5000
   */
  readonly 'max cache size'?: number;
}

export const OPTION_NAMES: OptionNames<NpmHashringOptions> = {
  'vnode count': true,
  replicas: true,
  compatibility: true,
  'default port': true,
  'max cache size': true,
};

/** Reads the points per digest as the original does: at least 1, and a fraction is rounded up. */
export function replicasOf({ compatibility, replicas = 4 }: NpmHashringOptions): number {
  if (compatibility) return compatibility === 'hash_ring' ? 3 : 4;
  return Math.ceil(countOption('replicas', Math.max(1, Number(replicas)), 64));
}

/** Parses a numeric option. As in the original, a numeric string is accepted. */
export function countOption(option: string, value: number | string, max: number): number {
  const count = Number(value);
  if (!(count >= 0 && count <= max)) {
    throw outOfRange(`options[${JSON.stringify(option)}]`, `a number, 0..${max}`, value);
  }
  return count;
}
