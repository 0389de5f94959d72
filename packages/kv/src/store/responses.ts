/** Turns an outcome into a response, by copying its versions out of the store in slices. */
import { KvError } from '../errors.ts';
import type { KeyValue, KvResponse } from '../model.ts';
import type { Outcome } from './execution.ts';
import { arrange } from './range.ts';
import { SLICE_BYTES, type Sliced } from './slices.ts';
import { NO_SLOT, VERSION_OVERHEAD_BYTES, type Versions } from './versions.ts';

/** Returns the oldest revision whose state the outcome refers to. */
export function oldestRevisionOf(outcome: Outcome): number {
  if (outcome.type === 'txn') return Math.min(outcome.revision, ...outcome.outcomes.map(oldestRevisionOf));
  return (outcome.type === 'range' && outcome.request.revision) || outcome.revision - 1;
}

export class ResponseBuilder {
  private readonly versions: Versions;
  private readonly maxBytes: number;
  private bytes = 0;
  private pausedAt = 0;

  /** @param maxBytes - The size limit. A transaction could otherwise return the whole store thousands of times. */
  constructor(versions: Versions, maxBytes: number) {
    this.versions = versions;
    this.maxBytes = maxBytes;
  }

  *build(outcome: Outcome): Sliced<KvResponse> {
    const { revision } = outcome;
    switch (outcome.type) {
      case 'range': {
        const { request, count } = outcome;
        const slots = outcome.slots.length === 0 ? [] : yield* arrange(this.versions, request, outcome.slots);
        const more = !!request.limit && slots.length > request.limit;
        const entries = yield* this.copy(more ? slots.slice(0, request.limit) : slots, !!request.keysOnly);
        return { type: 'range', revision, entries, count, more };
      }
      case 'skipped':
        throw new KvError('response-too-large', 'The transaction reads too many keys. Split it, or narrow its ranges.');
      case 'put': {
        const [previous = null] = outcome.previous === NO_SLOT ? [] : yield* this.copy([outcome.previous], false);
        return { type: 'put', revision, previous };
      }
      case 'delete':
        return {
          type: 'delete',
          revision,
          deleted: outcome.deleted,
          previous: yield* this.copy(outcome.previous, false),
        };
      case 'txn': {
        const responses: KvResponse[] = [];
        for (const each of outcome.outcomes) responses.push(yield* this.build(each));
        return { type: 'txn', revision, succeeded: outcome.succeeded, responses };
      }
    }
  }

  private *copy(slots: readonly number[], keysOnly: boolean): Sliced<KeyValue[]> {
    const entries: KeyValue[] = [];
    for (const slot of slots) {
      const entry = this.versions.read(slot, keysOnly);
      entries.push(entry);
      this.bytes += VERSION_OVERHEAD_BYTES + entry.key.length + entry.value.length;
      if (this.bytes > this.maxBytes) {
        throw new KvError('response-too-large', `The response exceeds ${this.maxBytes} bytes. Read the keys in pages.`);
      }
      if (this.bytes - this.pausedAt < SLICE_BYTES) continue;
      this.pausedAt = this.bytes;
      yield;
    }
    return entries;
  }
}
