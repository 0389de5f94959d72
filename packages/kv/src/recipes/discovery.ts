/** Service discovery. An instance is the key `service/id`, attached to a lease. */
import { checkNames } from '../api/arguments.ts';
import type { Context } from '../api/context.ts';
import type { Entry } from '../api/entry.ts';
import { compareBytes } from '../keys.ts';
import { BACKGROUND_NAMES, type BackgroundOptions, reporterOf } from './background.ts';
import { checkName, isRecipeKey, rangeUnder } from './layout.ts';
import { type LiveView, RangeView } from './live-view.ts';

/** A registered instance of a service. `text()` and `json()` return the value that it registered. */
export interface Instance extends Entry {
  /** The instance's ID. */
  readonly id: string;
}

const SLASH = 0x2f;

export function discover(context: Context, service: string, options: BackgroundOptions): LiveView<readonly Instance[]> {
  const range = rangeUnder(checkName('service', service));
  const prefixBytes = range.key.length;
  // Keys with a further slash belong to a nested name, such as `cache/eu` under `cache`.
  const isChild = (key: Uint8Array): boolean => key.length > prefixBytes && !key.includes(SLASH, prefixBytes);

  return new RangeView<readonly Instance[]>(context, {
    range,
    report: reporterOf(context, 'discover', service, checkNames('discover', options, BACKGROUND_NAMES)),
    signal: options.signal,
    includes: (entry) => isChild(entry.key) && !isRecipeKey(entry),
    extend: (entry) => Object.assign(entry, { id: entry.key.slice(service.length + 1) }),
    summarize: (entries) =>
      Object.freeze([...entries.values()].sort((a, b) => compareBytes(a.keyBytes, b.keyBytes)) as Instance[]),
    isEqual: (a, b) =>
      a.length === b.length &&
      a.every(({ id, modRevision }, i) => id === b[i]!.id && modRevision === b[i]!.modRevision),
  });
}
