/** Warns of recipe names that are probably mistakes. They are not refused, because the recipes still work. */
import type { Log } from '@dsys/core/driver';
import { textOf } from '../api/bytes.js';
import type { KeyValue } from '../model.js';
import { isRecipeKey } from './layout.js';

/** An application may name a lock after each of its records. */
const MAX_OVERLAP_WARNINGS = 10;

export class NameChecks {
  readonly #log: Log;
  readonly #overlapping = new Set<string>();

  constructor(log: Log) {
    this.#log = log;
  }

  /** @param entries - Some of the keys under `name/`, in the namespace with this prefix. */
  checkOverlap(prefix: string, name: string, entries: readonly KeyValue[]): void {
    const recipe = prefix + name;
    if (this.#overlapping.size === MAX_OVERLAP_WARNINGS || this.#overlapping.has(recipe)) return;

    const foreign = entries.find((entry) => !isRecipeKey(entry));
    if (foreign === undefined) return;

    this.#overlapping.add(recipe);
    this.#log(
      'warn',
      'a lock or job shares its prefix with other keys; rename it, because deleting the prefix ends its lock',
      {
        lock: recipe,
        key: prefix + textOf(foreign.key),
      },
    );
  }
}
