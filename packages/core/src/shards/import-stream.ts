/** Sends one shard's entries of an import in batches, and skips those that an earlier attempt has stored. */
import { xxh32 } from '@dsys/codec';
import { NotApplied } from '../replicated/errors.ts';
import type { ImportRefusal, ImportStart } from '../replicated/shards/import.ts';
import type { KeyValue } from '../replicated/shards/state.ts';
import type { Deadline } from '../service/deadline.ts';
import { callShard, type Links } from './links.ts';

/** A service, as one client reaches it. */
export interface Endpoint {
  readonly links: Links;
  /** The state version of the client's definition. */
  readonly stateVersion: number;
  /** Returns the deadline of one request. */
  newDeadline(): Deadline;
}

/** With one more value of the maximum size, a batch still fits in `MIN_COMMAND_BYTES`. */
const BATCH_BYTES = 256 * 1_024;
const ENTRY_OVERHEAD_BYTES = 16;

export const START_OVER = 'Call abortImport(), and import again.';

const PROBLEMS: Readonly<Record<ImportRefusal, string>> = {
  'in-use': 'already has data. Import into a new service, before its clients start',
  frozen: 'is frozen. Call import() on the new service, with the export of the frozen one',
  superseded: 'has received a later import() or abortImport(). Run only one at a time',
  migrating: 'is migrating its values. Try again when the migration has ended',
  'other-state-version': 'has another state version than this code. Import with the definition that is active',
};

/** @throws NotApplied if the reply is a refusal. */
export function accepted<T extends object | null>(shard: number, reply: T | ImportRefusal): T {
  if (typeof reply === 'string') throw new NotApplied('rejected', `Shard ${shard} ${PROBLEMS[reply]}.`);
  return reply;
}

/** Extends the checksum of a sequence of entries. Shards store the result, so the formula must not change. */
export const checksumWith = (checksum: number, key: string, value: Uint8Array): number =>
  xxh32(value, xxh32(key, checksum));

export class ImportStream {
  readonly shard: number;
  /** The progress before this attempt. */
  readonly stored: ImportStart;
  entries = 0;
  private readonly target: Endpoint;
  private checksum = 0;
  private batch: KeyValue[] = [];
  private batchBytes = 0;
  private sending: Promise<unknown> = Promise.resolve();

  constructor(target: Endpoint, shard: number, stored: ImportStart) {
    this.target = target;
    this.shard = shard;
    this.stored = stored;
  }

  /** Whether the caller must `flush` before the next entry. */
  get isFull(): boolean {
    return this.batchBytes >= BATCH_BYTES;
  }

  add(key: string, value: Uint8Array): void {
    const { stored } = this;
    this.entries++;
    this.checksum = checksumWith(this.checksum, key, value);
    if (this.entries === stored.entries && this.checksum !== stored.checksum) throw this.otherPages();
    if (this.entries <= stored.entries) return;
    if (stored.isComplete) throw this.otherPages();
    this.batch.push([key, value]);
    this.batchBytes += 3 * key.length + value.length + ENTRY_OVERHEAD_BYTES;
  }

  /** Waits for the previous batch, which keeps them in order, and starts to send the next. */
  async flush(): Promise<void> {
    await this.sending;
    const { shard, target, checksum, batch: values } = this;
    if (values.length === 0) return;
    this.batch = [];
    this.batchBytes = 0;
    const batch = { attempt: this.stored.attempt, stateVersion: target.stateVersion, values, checksum };
    const sent = callShard(target.links, shard, target.newDeadline(), '$importValues', batch);
    this.sending = sent.then((reply) => accepted(shard, reply));
    this.sending.catch(() => undefined); // The next call reports the error.
  }

  /** Resolves once the shard has stored all entries. */
  async drain(): Promise<void> {
    if (this.entries < this.stored.entries) throw this.otherPages();
    await this.flush();
    await this.sending;
  }

  private otherPages(): NotApplied {
    const remedy = this.stored.isComplete ? 'Import into a new service.' : START_OVER;
    return new NotApplied(
      'rejected',
      `Shard ${this.shard} has ${this.stored.entries} entries from an earlier import, and these pages differ from them in content or order. ${remedy}`,
    );
  }
}
