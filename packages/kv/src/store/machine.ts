/** The replicated state machine: it applies the log's commands to the store. */
import { assert, isDecodeError } from '@dsys/codec';
import type { Entry, StateMachine } from '@dsys/core';
import {
  COMMAND_VERSION,
  type Command,
  decodeCommand,
  encodeResults,
  MAX_METADATA_ITEMS,
  type Result,
  type Write,
} from './commands.ts';
import { execute, type Outcome } from './execution.ts';
import { LEASE_BYTES, Lease } from './leases.ts';
import { readSnapshot } from './restore.ts';
import { writeSnapshot } from './snapshot.ts';
import { Store } from './store.ts';
import { MAX_LARGE_TXN_OPERATIONS, validate } from './validation.ts';

/** The connection to the member that runs the machine. Nothing that it does may affect the state. */
export interface MachineObserver {
  /** Returns the callback of the call with this tag, if it waits in this process. */
  awaiting(tag: number): ((store: Store, outcome: Outcome) => void) | undefined;
  /** Called after a batch of commands, and after `store` has been replaced by a snapshot. */
  onChanged(): void;
}

/** Keeps revisions far below 2^53. */
const MAX_BUMPED_REVISION = 2 ** 50;

export class KvMachine implements StateMachine {
  store: Store = new Store();
  /** The store's size when the quota last refused a command. It is not replicated. */
  private refusedAtBytes = Number.POSITIVE_INFINITY;
  private readonly observer: MachineObserver;

  constructor(observer: MachineObserver) {
    this.observer = observer;
  }

  /** Whether the quota refused a command, and the size has not changed since. */
  get isFull(): boolean {
    return this.store.usedBytes === this.refusedAtBytes;
  }

  apply(entries: readonly Entry[]): Uint8Array[] {
    const results = entries.map((entry) => encodeResults(this.applyEntry(entry)));
    if (!this.isFull) this.refusedAtBytes = Number.POSITIVE_INFINITY;
    this.observer.onChanged();
    return results;
  }

  async *snapshot(): AsyncGenerator<Uint8Array> {
    yield* writeSnapshot(this.store);
  }

  async restore(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    this.store = await readSnapshot(chunks);
    this.observer.onChanged();
  }

  private applyEntry(entry: Entry): Result[] {
    let command: Command;
    try {
      command = decodeCommand(entry.bytes);
    } catch (error) {
      // Members of a newer release apply a newer command, so this one must stop rather than diverge.
      if (!isDecodeError(error) || entry.bytes[0]! > COMMAND_VERSION) throw error;
      return [this.result('malformed')];
    }

    if (entry.bytes[0] === 3) this.store.needsVersion3 = true;
    const { index } = entry;
    switch (command.type) {
      case 'request':
      case 'large-txn': {
        const { type, tag, request, quotaBytes } = command;
        const maxOperations = type === 'large-txn' ? MAX_LARGE_TXN_OPERATIONS : undefined;
        return [this.applyWrite({ tag, lease: null, request }, quotaBytes, index, maxOperations)];
      }
      case 'batch':
        return command.requests.map((request) =>
          this.applyWrite({ tag: 0, lease: null, request }, command.quotaBytes, index),
        );
      case 'writes':
        return command.writes.map((write) => this.applyWrite(write, command.quotaBytes, index));
      default:
        return [this.result(this.run(command, entry))];
    }
  }

  private applyWrite(
    { tag, lease, request }: Write,
    quotaBytes: number,
    index: number,
    maxOperations?: number,
  ): Result {
    const { store } = this;
    const { leases, revision } = store;
    if (validate(request, maxOperations) !== null || lease?.id === 0n) return this.result('malformed');
    if (lease !== null && leases.has(lease.id)) return this.result('lease-exists');

    const created = lease && new Lease(lease.id, lease.ttlSeconds, index, true);
    if (created !== null) leases.add(created);
    const onOutcome = tag === 0 ? undefined : this.observer.awaiting(tag);
    const outcome = execute(store, request, quotaBytes, onOutcome !== undefined);
    if (created?.isEmpty) leases.remove(created);

    if (typeof outcome === 'string') {
      assert(store.revision === revision, 'a refused request changes nothing');
      return this.result(outcome);
    }

    onOutcome?.(store, outcome);
    return this.result(null, outcome.type === 'delete' ? outcome.deleted : 0);
  }

  private run(
    command: Exclude<Command, { type: 'request' | 'large-txn' | 'batch' | 'writes' }>,
    { index, term }: Entry,
  ): Result['refusal'] {
    const { store } = this;
    switch (command.type) {
      case 'compact':
        if (command.revision > store.revision) return 'future-revision';
        if (command.revision <= store.compactRevision) return 'compacted';
        store.compact(command.revision);
        return null;
      case 'grant':
      case 'implicit-grant': {
        const { id, ttlSeconds, quotaBytes } = command;
        if (id === 0n) return 'malformed';
        if (store.leases.has(id)) return 'lease-exists';
        if (store.usedBytes + LEASE_BYTES > quotaBytes) return 'quota-exceeded';
        store.leases.add(new Lease(id, ttlSeconds, index, command.type === 'implicit-grant'));
        return null;
      }
      case 'revoke':
        return this.revoke(command.id) ? null : 'lease-not-found';
      case 'expire':
        // In any other term, another leader may have renewed these leases (https://github.com/etcd-io/etcd/issues/15247).
        if (command.term !== term) return null;
        for (const { id, grantIndex } of command.leases) {
          if (store.leases.get(id)?.grantIndex === grantIndex) this.revoke(id);
        }
        return null;
      case 'checkpoint':
      case 'clocked-checkpoint': {
        // A renewal may have been acknowledged since it was proposed; see `driver/leases/lease-checkpoints.ts`.
        if (command.term !== term || command.sequence !== store.checkpointSequence + 1) return 'superseded';
        store.checkpointSequence++;
        const clockMs = command.type === 'checkpoint' ? null : command.clockMs;
        if (clockMs !== null) store.leases.clockMs = clockMs;
        for (const { id, grantIndex, idleMs } of command.leases) {
          const lease = store.leases.get(id);
          if (lease?.grantIndex === grantIndex) store.leases.setCheckpoint(lease, idleMs, clockMs);
        }
        return null;
      }
      case 'metadata':
        if (command.value === null) {
          store.metadata.delete(command.name);
        } else if (store.metadata.size >= MAX_METADATA_ITEMS && !store.metadata.has(command.name)) {
          return 'malformed';
        } else {
          store.metadata.set(command.name, command.value);
        }
        return null;
      case 'bump':
        if (store.revision + command.by > MAX_BUMPED_REVISION) return 'malformed';
        store.revision += command.by;
        store.compact(store.revision);
        // The old cluster may have renewed these leases after the backup.
        for (const lease of store.leases.values()) store.leases.setCheckpoint(lease, 0, null);
        return null;
    }
  }

  private revoke(id: bigint): boolean {
    const lease = this.store.leases.get(id);
    this.store.begin();
    if (lease !== undefined) this.store.revoke(lease);
    return lease !== undefined;
  }

  private result(refusal: Result['refusal'], deleted = 0): Result {
    const { revision, compactRevision, usedBytes } = this.store;
    if (refusal === 'quota-exceeded') this.refusedAtBytes = usedBytes;
    return { refusal, revision: refusal === 'compacted' ? compactRevision : revision, deleted };
  }
}
