/**
 * Gets session commands into the log from any node, and waits until this node has applied them. A follower forwards
 * them to the leader in batches. The leader replies only to refuse an entry.
 *
 * An entry is sent again after a refusal, a leader change or a timeout. The session table drops the duplicates.
 *
 * On a slow link, an entry that has timed out is usually still on its way, and a copy would delay it further. So unless
 * the entries are small, a *probe* is sent in their place: an entry without any effect. Entries stay in order, so one
 * that is still missing when a later one has been applied was lost.
 */

import * as f from '@dsys/codec/schema';
import type { NodeId, Transport } from '@dsys/transport';
import { SMALL_BYTES } from '../../../clients/attempt-timer.ts';
import { RequestTable } from '../../../driver/requests/request-table.ts';
import type { Clock } from '../../../driver/time/clock.ts';
import { NotApplied, OutcomeUnknown } from '../../../replicated/errors.ts';
import {
  encodeEntry,
  HEADER_BYTES,
  isEntry,
  NUMBER_AT,
  ORIGIN_AT,
  OVERHEAD_BYTES,
  readU48,
  stamped,
} from '../../../replicated/log-format.ts';
import { hasCalls } from '../../../replicated/logged-calls.ts';
import { PAYLOAD } from '../../../replicated/wire-format.ts';
import { encodeCommand } from '../../../sessions/commands.ts';
import type { Endpoint, Submitted } from '../../client/caller.ts';
import { onMessages } from '../../cluster/peer-messages.ts';
import { type Deadline, deadlineIn, type Interruption, interrupted, interruptionOf } from '../../deadline.ts';
import { FROM_SERVICE } from '../../proposal-guard.ts';
import type { ServiceNode } from '../../protocol.ts';
import { SnapshotPacer } from '../../snapshots/snapshot-pacer.ts';

type Message =
  | { readonly type: 'entries'; readonly entries: readonly Uint8Array[] }
  /** The entry was not appended to the log. If it was too large, `maxCommandBytes` is the leader's limit. */
  | {
      readonly type: 'refused';
      readonly origin: number;
      readonly number: number;
      readonly maxCommandBytes: number | null;
    };

const VERSION = 1;
const MAX_BATCH_ENTRIES = 1_024;
/** The leader can replicate one batch while a slow link carries the next. */
const MAX_BATCH_BYTES = 32 * 1024;
const MESSAGES = f.kinds<Message>('message', {
  entries: { kind: 1, fields: { entries: f.list(PAYLOAD, { maxCount: MAX_BATCH_ENTRIES, minItemBytes: 1 }) } },
  refused: { kind: 2, fields: { origin: f.varint, number: f.varint, maxCommandBytes: f.nullable(f.varint) } },
});

/** Interval at which deadlines are checked and refused entries are retried. One timer serves all calls. */
const SWEEP_MS = 20;
/** A forwarded entry is sent again after this time, which doubles with each attempt. */
const RESEND_MS = 1_000;
const MAX_DOUBLINGS = 3;

type OnNotApplied = (isRefused: boolean, maxCommandBytes: number | null) => void;

interface Pending {
  readonly number: number;
  readonly entry: Uint8Array;
  readonly isInternal: boolean;
  readonly deadline: Deadline;
  readonly resolve: (submitted: Submitted) => void;
  readonly reject: (error: Error) => void;
  /** Attempts that were not refused. The entry can be in the log only if this is positive. */
  attempts: number;
  retryAt: number;
  /** The highest entry number at the time of its latest attempt. Entries with higher numbers follow it. */
  sentAfter: number;
}

/** The parts of a member that the forwarder uses. */
interface ForwarderContext {
  readonly node: Pick<ServiceNode, 'logView' | 'propose' | 'read' | 'status'>;
  readonly clock: Clock;
  /** A random 48-bit integer that differs on every start. */
  readonly origin: number;
  /** Returns an error while this member's state is wrong. Calls then get no results, but system commands do. */
  refusal(): NotApplied | null;
  /** Returns why calls time out, if that is known. */
  timeoutCause(): string | null;
  isMigrationDue(): boolean;
}

export class Forwarder implements Endpoint {
  /** Change it with `setLeader`. */
  leader: NodeId | null = null;
  private readonly context: ForwarderContext;
  private readonly channel: Transport;
  private readonly clock: Clock;
  private readonly origin: number;
  private readonly pending = new RequestTable<Pending>();
  private readonly pacer: SnapshotPacer;
  private outbox: Pending[] = [];
  private lastNumber = 0;
  private highestApplied = 0;
  /** The number of the latest probe. */
  private probeNumber = 0;
  /** Number of forwarded entries that this node has proposed and not yet applied or refused. */
  private forwarded = 0;
  private cancelSweep: (() => void) | null = null;
  private cancelFlush: (() => void) | null = null;
  private isClosed = false;

  constructor(channel: Transport, context: ForwarderContext) {
    this.context = context;
    this.channel = channel;
    this.clock = context.clock;
    this.origin = context.origin;
    this.pacer = new SnapshotPacer(context.node, context.clock);
    onMessages(channel, MESSAGES, VERSION, (from, message) => this.receive(from, message));
  }

  /** Whether the leader holds an entry back for a migration. Its sender retries. */
  mustWait(entry: Uint8Array): boolean {
    return this.context.isMigrationDue() && hasCalls(entry.subarray(HEADER_BYTES));
  }

  setLeader(leader: NodeId | null): void {
    if (leader === this.leader) return;
    this.leader = leader;
    this.pacer.release();
    for (const pending of this.pending.values()) pending.retryAt = 0;
    if (this.pending.size > 0) this.sweepSoon();
  }

  submit(command: Uint8Array, deadline: Deadline, _ticket?: Uint8Array, isInternal = false): Promise<Submitted> {
    const reason = this.isClosed ? 'closed' : interruptionOf(this.clock, deadline);
    if (reason !== null) return Promise.reject(interrupted(reason));

    const refusal = this.context.refusal();
    if (refusal !== null && hasCalls(command)) return Promise.reject(refusal);

    return new Promise((resolve, reject) => {
      const number = ++this.lastNumber;
      const entry = encodeEntry(this.origin, number, command);
      const pending: Pending = {
        number,
        entry,
        isInternal,
        deadline,
        resolve,
        reject,
        attempts: 0,
        retryAt: 0,
        sentAfter: 0,
      };
      this.pending.add(number, pending);
      this.cancelSweep ??= this.clock.wakeAfter(SWEEP_MS, () => this.sweep());
      this.send(pending);
    });
  }

  /** Completes the call, if this process submitted the entry. */
  applied(entry: Uint8Array, result: Uint8Array): void {
    if (readU48(entry, ORIGIN_AT) !== this.origin) return;

    const number = readU48(entry, NUMBER_AT);
    this.highestApplied = Math.max(this.highestApplied, number);
    const pending = this.pending.get(number);
    if (pending === undefined) return;

    if (number === this.probeNumber) this.sweepSoon();
    this.pending.delete(pending.number);
    if (this.context.refusal() !== null && hasCalls(entry.subarray(HEADER_BYTES))) {
      pending.reject(new OutcomeUnknown('diverged', "This member's state has diverged, so its result was discarded"));
    } else {
      pending.resolve({ result, isOnlyAttempt: pending.attempts <= 1 });
    }
  }

  close(): void {
    this.isClosed = true;
    this.pacer.release();
    this.cancelSweep?.();
    this.cancelFlush?.();
    for (const pending of this.pending.values()) this.fail(pending, 'closed');
  }

  private fail(pending: Pending, reason: Interruption): void {
    this.pending.delete(pending.number);
    pending.reject(interrupted(reason, pending.attempts > 0, this.context.timeoutCause()));
  }

  private sweepSoon(): void {
    this.cancelSweep?.();
    this.cancelSweep = this.clock.nextTurn(() => this.sweep());
  }

  private sweep(): void {
    const now = this.clock.now();
    const due: Pending[] = [];
    let bytes = 0;
    for (const pending of this.pending.values()) {
      bytes += pending.entry.length;
      const reason = interruptionOf(this.clock, pending.deadline);
      if (reason !== null) {
        this.fail(pending, reason);
      } else if (now >= pending.retryAt) {
        due.push(pending);
      }
    }

    let needsProbe = false;
    for (const pending of due) {
      // The entries after one that waits for the probe wait too, which keeps their order.
      needsProbe ||= bytes >= SMALL_BYTES && this.mayBeInTransit(pending);
      if (!needsProbe || pending.number === this.probeNumber) this.send(pending);
    }

    if (needsProbe) this.probe();
    this.cancelSweep = this.pending.size === 0 ? null : this.clock.wakeAfter(SWEEP_MS, () => this.sweep());
  }

  private mayBeInTransit({ attempts, sentAfter }: Pending): boolean {
    return attempts > 0 && this.highestApplied <= sentAfter;
  }

  /** A session's ID is a log index, so none has the ID 0, and closing it does nothing in any release. */
  private probe(): void {
    if (this.pending.get(this.probeNumber) !== undefined) return;
    this.submit(encodeCommand({ type: 'close', session: 0 }), deadlineIn(this.clock, RESEND_MS)).catch(() => undefined);
    this.probeNumber = this.lastNumber;
  }

  private send(pending: Pending): void {
    if (this.leader === null) return;

    pending.retryAt = Number.POSITIVE_INFINITY;
    pending.sentAfter = this.lastNumber;
    if (this.leader !== this.channel.self) {
      this.outbox.push(pending);
      this.cancelFlush ??= this.clock.nextTurn(() => this.flush());
      return;
    }

    pending.attempts++;
    this.pace(pending.entry, pending.isInternal, (isRefused) => {
      if (isRefused) pending.attempts--;
      pending.retryAt = 0;
    });
  }

  /** Proposes an entry, after a delay if calls are outrunning a snapshot. */
  private pace(entry: Uint8Array, isInternal: boolean, onNotApplied: OnNotApplied, onApplied?: () => void): void {
    const { pacer } = this;
    if (!pacer.admit(entry.length)) {
      const isUrgent = isInternal || !hasCalls(entry.subarray(HEADER_BYTES));
      if (!isUrgent) return pacer.wait(entry.length, this.propose.bind(this, entry, onNotApplied, onApplied));
      pacer.release();
    }
    this.propose(entry, onNotApplied, onApplied);
  }

  /** Stamps an entry with this node's wall clock, and proposes it. `onNotApplied` is called unless it is applied. */
  private propose(entry: Uint8Array, onNotApplied: OnNotApplied, onApplied?: () => void): void {
    if (this.mustWait(entry) || (this.isClosed && hasCalls(entry.subarray(HEADER_BYTES)))) {
      onNotApplied(true, null);
      return;
    }

    this.context.node.propose(stamped(entry, this.clock.wallNow?.() ?? Date.now()), FROM_SERVICE).then(
      ({ outcome, commandBytes }) => {
        if (outcome === 'applied') {
          onApplied?.();
        } else {
          onNotApplied(outcome !== 'unknown', commandBytes === undefined ? null : commandBytes - OVERHEAD_BYTES);
        }
      },
      () => onNotApplied(false, null),
    );
  }

  private flush(): void {
    const waiting = this.outbox.filter(({ number }) => this.pending.get(number) !== undefined);
    this.outbox = [];
    this.cancelFlush = null;

    let batch: Pending[] = [];
    let bytes = 0;
    for (const pending of waiting) {
      if (batch.length === MAX_BATCH_ENTRIES || (batch.length > 0 && bytes + pending.entry.length > MAX_BATCH_BYTES)) {
        this.forward(batch);
        [batch, bytes] = [[], 0];
      }
      batch.push(pending);
      bytes += pending.entry.length;
    }

    if (batch.length > 0) this.forward(batch);
  }

  private forward(batch: readonly Pending[]): void {
    const message: Message = { type: 'entries', entries: batch.map(({ entry }) => entry) };
    if (this.leader === null || !this.transmit(this.leader, message)) {
      for (const pending of batch) pending.retryAt = 0;
      return;
    }

    const now = this.clock.now();
    for (const pending of batch) {
      pending.retryAt = now + RESEND_MS * 2 ** Math.min(pending.attempts, MAX_DOUBLINGS);
      // From here on the entry may be in the log, so a failure must be reported as `OutcomeUnknown`.
      pending.attempts++;
    }
  }

  private transmit(to: NodeId, message: Message): boolean {
    return this.channel.send(to, f.encodeVersioned(MESSAGES, VERSION, message)) === 'queued';
  }

  private receive(from: NodeId, message: Message): void {
    if (message.type === 'entries') {
      for (const entry of message.entries) if (isEntry(entry)) this.proposeFor(from, entry);
      return;
    }

    const pending = message.origin === this.origin ? this.pending.get(message.number) : undefined;
    if (pending === undefined) return;

    pending.attempts--;
    pending.retryAt = 0;

    // If another attempt is unaccounted for, an earlier leader with a higher limit may have appended it.
    if (message.maxCommandBytes === null || pending.attempts > 0) return;

    this.pending.delete(pending.number);
    pending.reject(
      new NotApplied(
        'too-large',
        `The call exceeds the limit of ${message.maxCommandBytes} bytes on the leader, ${from}. Send less data per call, or give all members the same maxCommandBytes, and the same limits of storage and transport.`,
      ),
    );
  }

  private proposeFor(from: NodeId, entry: Uint8Array): void {
    this.forwarded++;

    const onNotApplied = (isRefused: boolean, maxCommandBytes: number | null): void => {
      this.forwarded--;
      if (!isRefused) return;
      const [origin, number] = [readU48(entry, ORIGIN_AT), readU48(entry, NUMBER_AT)];
      this.transmit(from, { type: 'refused', origin, number, maxCommandBytes });
    };

    this.pace(entry, false, onNotApplied, () => {
      // The follower's caller waits until it learns of the commit. A read barrier sends a heartbeat with the commit
      // index at once, whereas an idle leader would first wait for `commitAnnounceMs`.
      if (--this.forwarded === 0 && !this.isClosed) this.context.node.read({}).catch(() => undefined);
    });
  }
}
