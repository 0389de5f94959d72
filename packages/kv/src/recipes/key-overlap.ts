/**
 * Keeps locks, elections, semaphores and jobs apart from the application's data. Their keys are under `name/`, where a listing
 * would return them, and where deleting the data would give the lock a second holder.
 *
 * A lock's check needs no additional request. A contender reads the key `name` while it joins the queue, and it is first only
 * once it has read all earlier keys under `name/`. Behind a long queue, the refusal can therefore come after a wait.
 */
import type { BadOption } from '@dsys/codec';
import { textOf } from '../api/bytes.ts';
import type { KeyValue } from '../model.ts';
import { isRecipeKey } from './layout.ts';

/** The refusal of a name. */
export class KeyOverlap extends RangeError implements BadOption {
  readonly code = 'bad-option';
  readonly option = 'name';
}

/** Returns the first key that belongs to the application, and not to a recipe of any name. */
export function firstDataKey(entries: readonly KeyValue[]): string | undefined {
  const entry = entries.find((each) => !isRecipeKey(each));
  return entry && textOf(entry.key);
}

/** @param entries - The key `name`, or some of the keys under `name/`. */
export function refuseKeyOverlap(name: string, entries: readonly KeyValue[]): void {
  const key = firstDataKey(entries);
  if (key === undefined) return;

  throw new KeyOverlap(
    `The name ${JSON.stringify(name)} overlaps the key ${JSON.stringify(key)}, so the lock's keys would be listed and deleted with your data. ` +
      `Choose a name outside your data, such as ${JSON.stringify(`locks/${name}`)}. ` +
      'If running instances already use this name, keep it and pass { allowKeyOverlap: true }, because locks with different names do not exclude each other.',
  );
}

/** Returns the refusal of a new job. `name` and `key` include the namespace. */
export const jobOverlap = (name: string, key: string): KeyOverlap =>
  new KeyOverlap(
    `The job ${JSON.stringify(name)} does not run, because its name overlaps the key ${JSON.stringify(key)}, so its records would be listed and deleted with your data. ` +
      'Choose a name outside your data, such as one that starts with "jobs/", or pass { allowKeyOverlap: true }.',
  );
