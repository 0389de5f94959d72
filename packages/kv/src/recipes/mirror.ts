/** A local copy of the keys with a prefix. */
import { outOfRange } from '@dsys/codec';
import { checkNames } from '../api/arguments.ts';
import { bytesOf } from '../api/bytes.ts';
import type { Context } from '../api/context.ts';
import type { Entry } from '../api/entry.ts';
import { prefixRange } from '../keys.ts';
import { BACKGROUND_NAMES, type BackgroundOptions, reporterOf } from './background.ts';
import { checkPrefix } from './layout.ts';
import { type LiveView, RangeView } from './live-view.ts';

/**
 * A local copy of the keys with a prefix. It always equals the store at one revision, and never goes back. It may lag
 * behind completed writes. Keys include the prefix. A key that is not UTF-8 is left out, and reported to `onError`.
 *
 * `current` and a `for await` loop return a read-only map that later changes do not affect, which costs one copy per change.
 * `get`, `getText` and `getJson` copy nothing. All reads throw until `ready` has resolved.
 */
export interface Mirror extends LiveView<ReadonlyMap<string, Entry>> {
  /** A revision at which the store had exactly these keys and values. */
  readonly revision: number;
  /** Returns a key's entry, or `null`. All readers share it, so do not modify its bytes. */
  get(key: string): Entry | null;
  /** Returns a key's value as a string, or `undefined` if it does not exist. */
  getText(key: string): string | undefined;
  /** Returns a key's value parsed as JSON, or `undefined` if it does not exist. The type `T` is not checked. */
  getJson<T = unknown>(key: string): T | undefined;
}

function refuseChange(): never {
  throw new TypeError("A mirror's map is read-only, because all readers share it. Change a copy: new Map(map).");
}

/** `Object.freeze` does not protect a map's entries. Unlike a subclass, the result still equals an ordinary map. */
function frozenCopyOf(entries: ReadonlyMap<string, Entry>): ReadonlyMap<string, Entry> {
  const refusal = { value: refuseChange };
  return Object.freeze(Object.defineProperties(new Map(entries), { set: refusal, delete: refusal, clear: refusal }));
}

export class PrefixMirror extends RangeView<ReadonlyMap<string, Entry>> implements Mirror {
  readonly #prefix: string;

  constructor(context: Context, prefix: string, options: BackgroundOptions) {
    super(context, {
      range: prefixRange(bytesOf('prefix', checkPrefix(prefix))),
      report: reporterOf(context, 'mirror', prefix, checkNames('mirror', options, BACKGROUND_NAMES)),
      signal: options.signal,
      includes: () => true,
      summarize: frozenCopyOf,
    });
    this.#prefix = prefix;
  }

  get revision(): number {
    return this.state.revision;
  }

  get(key: string): Entry | null {
    // Otherwise a forgotten prefix would look like a missing key.
    if (typeof key !== 'string' || !key.startsWith(this.#prefix)) {
      throw outOfRange('key', `a string that starts with the mirror's prefix ${JSON.stringify(this.#prefix)}`, key);
    }
    return this.state.entries.get(key) ?? null;
  }

  getText(key: string): string | undefined {
    return this.get(key)?.text();
  }

  getJson<T = unknown>(key: string): T | undefined {
    return this.get(key)?.json<T>();
  }
}
