/** Validates a definition's `discards`, the paths at which its migration may lose data. */
import { outOfRange, wrongType } from '@dsys/codec';
import { type PathPattern, parsePattern } from './path-patterns.ts';

const EXAMPLE = "{ 2: ['state.cache'] }";

/**
 * Returns the paths of the migration to this state version. Those of earlier versions have no effect, so a definition that
 * spreads its predecessor inherits none.
 *
 * @throws TypeError or RangeError if the option is invalid.
 */
export function discardsOf(given: unknown, stateVersion: number): PathPattern[] {
  if (given === undefined) return [];
  if (Object.prototype.toString.call(given) !== '[object Object]') {
    throw wrongType('discards', `an object with the paths for a state version, such as ${EXAMPLE}`, given);
  }

  let own: PathPattern[] = [];
  for (const [version, paths] of Object.entries(given as object)) {
    if (!/^[1-9]\d*$/.test(version) || Number(version) < 2 || Number(version) > stateVersion) {
      throw outOfRange('a key of discards', `the stateVersion to which a migration leads, as in ${EXAMPLE}`, version);
    }
    if (!Array.isArray(paths)) throw wrongType(`discards[${version}]`, 'an array of paths', paths);

    const patterns = paths.map(patternOf);
    if (Number(version) === stateVersion) own = patterns;
  }
  return own;
}

function patternOf(path: unknown): PathPattern {
  const pattern = typeof path === 'string' ? parsePattern(path) : null;
  if (pattern !== null) return pattern;
  throw outOfRange('a path in discards', "a path such as 'state.cache' or 'state.users[*].token'", path);
}
