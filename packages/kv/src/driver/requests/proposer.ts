/**
 * Takes a member's commands to the log, under the service's admission control. A command is refused for overload only
 * before it is queued, and never if it has a priority.
 *
 * The methods chain promises instead of awaiting them, because a suspended function would keep each waiting request in
 * memory in addition to its encoding.
 */
import { NotApplied, OutcomeUnknown } from '@dsys/core/service';
import * as shared from '@dsys/core/service/internal';
import type { PriorityOptions } from '../../backend.ts';
import { KvError } from '../../errors.ts';
import type { KvResponse } from '../../model.ts';
import { PendingWrites } from '../../pending-writes.ts';
import {
  type Command,
  decodeCommand,
  decodeResults,
  encodeCommand,
  type Result,
  type Write,
} from '../../store/commands.ts';
import { isLargeTxn } from '../../store/validation.ts';
import type { AwaitedWrite, LocalStore } from '../local-store.ts';
import type { KvSettings } from '../options.ts';
import { ProposalCounts } from '../telemetry/metrics.ts';
import { refusalError } from './request-checks.ts';
import { type BatchResults, MAX_BATCH_BYTES, WriteBatcher } from './write-batcher.ts';

type Priority = PriorityOptions['priority'];

/** Number of times that a write which exceeds the quota compacts the history and is repeated. */
const MAX_COMPACTIONS_PER_WRITE = 3;
/** This many batched writes count as one call in the window, because their results are small. */
const WRITES_PER_CALL = 8;
/** The heap that a waiting command takes apart from its bytes. */
const COMMAND_BYTES = 4 * shared.CALL_BYTES;

export class Proposer {
  readonly counts: ProposalCounts = new ProposalCounts();
  private readonly settings: KvSettings;
  private readonly local: LocalStore;
  private readonly replica: Pick<shared.Replica, 'caller' | 'clock'>;
  private readonly batcher: WriteBatcher;
  private readonly pending = new PendingWrites();
  private compaction: Promise<unknown> | null = null;

  constructor(settings: KvSettings, local: LocalStore, replica: Pick<shared.Replica, 'caller' | 'clock'>) {
    this.settings = settings;
    this.local = local;
    this.replica = replica;
    this.batcher = new WriteBatcher(replica.clock, settings.quotaBytes, (...batch) => this.sendBatch(...batch));
  }

  /** Applies a valid request that writes. */
  write(write: Write, byteCount: number, deadline: shared.Deadline, options: PriorityOptions): Promise<KvResponse> {
    const { request } = write;
    const { caller } = this.replica;
    const { signal, timeoutMs, priority } = options;
    if (request.type === 'txn' || (request as { readonly previous?: boolean }).previous) {
      return this.writeAndRead(write, byteCount, deadline, priority);
    }

    const responseOf = request.type === 'put' ? putResponseOf : deleteResponseOf;
    // A signal cannot withdraw one write from a batch, and a batch cannot pass a backlog.
    if (signal !== undefined || byteCount >= MAX_BATCH_BYTES || (priority !== undefined && !caller.isReady)) {
      return this.submit(this.commandOf(write), deadline, priority, byteCount).then(responseOf);
    }

    const refusal = caller.refusal();
    return refusal === null ? this.batcher.add(write, timeoutMs, responseOf) : shared.refuse(refusal);
  }

  /** Applies a command exactly once, and rejects if the store refuses it. */
  submit(command: Command, deadline: shared.Deadline, priority?: Priority, byteCount = 0): Promise<Result> {
    const { caller, clock } = this.replica;
    const refusal = priority === undefined ? caller.refusal() : null;
    if (refusal !== null) return shared.refuse(refusal);

    const { type } = command;
    const payload = shared.customPayload(encodeCommand(command, byteCount));
    this.flush();

    const earlier = priority === 'release' && !caller.isReady ? this.pending.settled() : null;
    if (earlier === null) return this.send(type, payload, deadline, priority !== undefined);

    return shared
      .withSignal(clock, deadline, (over) => Promise.race([earlier, shared.whenAborted(over).then(() => 'gave up')]))
      .then((isInterrupted) => {
        if (isInterrupted) throw shared.interrupted(shared.interruptionOf(clock, deadline) ?? 'timeout');
        return this.send(type, payload, deadline, true);
      });
  }

  /** Sends the open batch. */
  flush(): void {
    this.batcher.flush();
  }

  private send(
    type: Command['type'],
    payload: Uint8Array,
    deadline: shared.Deadline,
    isInternal: boolean,
    compactions = 0,
  ): Promise<Result> {
    const applied = this.replica.caller.call(payload, deadline, { heapBytes: COMMAND_BYTES, isInternal });
    const finished = this.counts.count(applied).then(async (bytes) => {
      const result = decodeResults(bytes)[0]!;
      const mayCompact = result.refusal === 'quota-exceeded' && compactions < MAX_COMPACTIONS_PER_WRITE;
      if (mayCompact && (await this.freeHistory(payload.length, deadline))) {
        return this.send(type, payload, deadline, true, compactions + 1);
      }
      return accepted(type, result);
    });
    return this.pending.add(finished);
  }

  private sendBatch(command: Uint8Array, writes: number, timeoutMs = this.settings.timeoutMs): Promise<BatchResults> {
    const { caller, clock } = this.replica;
    const payload = shared.customPayload(command);
    const commandAt = payload.length - command.length;
    const deadline = shared.deadlineIn(clock, timeoutMs);
    const cost = { calls: Math.ceil(writes / WRITES_PER_CALL), heapBytes: COMMAND_BYTES + writes * shared.CALL_BYTES };

    return this.pending.add(this.counts.count(caller.call(payload, deadline, cost), writes)).then((bytes) => {
      let decoded: readonly Write[] | undefined;
      return decodeResults(bytes).map((result, i) => {
        if (result.refusal !== 'quota-exceeded') return result;
        decoded ??= writesOf(payload.subarray(commandAt));
        return this.submit(this.commandOf(decoded[i]!), deadline, 'urgent');
      });
    });
  }

  /** Runs a write whose response has more than a revision and a count. Only this member builds that response. */
  private writeAndRead(
    write: Write,
    byteCount: number,
    deadline: shared.Deadline,
    priority: Priority,
  ): Promise<KvResponse> {
    const { local } = this;
    const call = local.expect();
    return this.submit(this.commandOf({ ...write, tag: call.tag }), deadline, priority, byteCount).then(
      () => {
        local.forget(call);
        return builtResponseOf(call);
      },
      (error: unknown) => {
        local.forget(call);
        throw error;
      },
    );
  }

  /** Compacts all history, so that only the current keys can fill the quota. Returns false if that cannot help. */
  private async freeHistory(byteCount: number, deadline: shared.Deadline): Promise<boolean> {
    const { local, settings } = this;
    const { usedBytes, historyBytes } = local.store;
    if (settings.history === null || usedBytes - historyBytes + byteCount > settings.quotaBytes) return false;
    if (historyBytes === 0 && local.machine.isFull) return false;
    this.compaction ??= this.submit({ type: 'compact', revision: local.store.revision }, deadline, 'urgent')
      .catch(() => undefined)
      .finally(() => (this.compaction = null));
    await this.compaction;
    return true;
  }

  private commandOf(write: Write): Command {
    const { quotaBytes } = this.settings;
    const { tag, lease, request } = write;
    if (lease !== null) return { type: 'writes', quotaBytes, writes: [write] };
    return { type: isLargeTxn(request) ? 'large-txn' : 'request', tag, quotaBytes, request };
  }
}

function writesOf(batch: Uint8Array): readonly Write[] {
  const command = decodeCommand(batch) as Extract<Command, { type: 'batch' | 'writes' }>;
  return command.type === 'writes'
    ? command.writes
    : command.requests.map((request) => ({ tag: 0, lease: null, request }));
}

function putResponseOf(result: Result): KvResponse {
  return { type: 'put', revision: accepted('request', result).revision, previous: null };
}

function deleteResponseOf(result: Result): KvResponse {
  const { revision, deleted } = accepted('request', result);
  return { type: 'delete', revision, deleted, previous: [] };
}

function builtResponseOf({ response }: AwaitedWrite): Promise<KvResponse> {
  if (response === null) {
    throw new OutcomeUnknown(
      'unavailable',
      'The response was lost, because this member received the write in a snapshot',
    );
  }
  return response.catch((error: unknown) => {
    throw error instanceof KvError ? new OutcomeUnknown('size-limit', error.message.replace(/\.$/, '')) : error;
  });
}

/** Throws if the store has refused a command. */
function accepted(command: Command['type'], result: Result): Result {
  const { refusal, revision } = result;
  if (refusal === null) return result;
  if (refusal === 'malformed') {
    throw new NotApplied('rejected', `The ${command} command is outside the store's limits.`);
  }
  if (refusal === 'superseded') throw new NotApplied('rejected', `The ${command} command was superseded.`);
  throw refusalError(refusal, revision);
}
