/** Finds values in a state that can be serialized, but are usually a mistake. It is too slow for production. */
import { builtInClassOf } from '@dsys/codec';
import { isObject } from '../../values/cbor/format.ts';
import { partsOf, shortened } from '../../values/difference.ts';

const NOT_A_NUMBER =
  'is NaN. Check the arguments. If a release has added this field, give it to the existing records in a migration.';

/** Describes the first NaN. Returns null if there is none. */
export function firstSuspectValue(state: unknown): string | null {
  const found = valuesIn(state).find(([, value]) => Number.isNaN(value));
  return found === undefined ? null : `${shortened(found[0])} ${NOT_A_NUMBER}`;
}

/** Lists the values of a state, breadth first. */
function valuesIn(state: unknown): [path: string, value: unknown][] {
  const seen = new Set<object>();
  const queue: [path: string, value: unknown][] = [['state', state]];
  for (const [path, value] of queue) {
    if (!isObject(value) || seen.has(value) || !isContainer(value)) continue;
    seen.add(value);
    for (const [step, part] of partsOf(value)) queue.push([path + step, part]);
  }
  return queue;
}

const isContainer = (value: object): boolean => ['Object', 'Array', 'Map', 'Set'].includes(builtInClassOf(value) ?? '');
