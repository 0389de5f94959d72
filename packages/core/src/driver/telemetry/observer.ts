import { maskAddress, maskAddressesIn } from '@dsys/codec';
import type { NodeId, SendResult, TransportWarning } from '@dsys/transport';
import type { Input } from '../../protocol/input.ts';
import type { Output } from '../../protocol/output.ts';
import type { ProtocolTypes } from '../../protocol/protocol-types.ts';
import type { DriverOptions } from '../configuration/options.ts';
import { type FrameFault, faultDetail } from '../network/frames.ts';
import type { PeersHooks } from '../network/peers.ts';
import { EventListeners } from './events.ts';
import { callSafely, type LogField, type LogLevel, type Trace } from './hooks.ts';
import { Counts, countOne, type Gauges, Metrics } from './metrics.ts';

/**
 * Minimum interval between two log lines of one kind, so that a misbehaving peer cannot flood the log. Each line
 * includes the number of occurrences.
 */
const LINE_MS = 1000;

/** Reports events, log lines, metrics and traces. None of them affects the node. */
export class Observer<V extends ProtocolTypes> {
  readonly counts: Counts = new Counts();
  readonly listening: EventListeners<V> = new EventListeners();
  /** Receives each step, like the `trace` option, for the node class. */
  onStep: Trace<V> | null = null;
  private readonly given: DriverOptions<V>;
  private readonly metrics: Metrics | null;
  private readonly now: () => number;
  private readonly boot: number;
  private isFull = false;
  /** Events buffered until the caller can subscribe. Null once they have been emitted. */
  private early: (() => void)[] | null = [];
  private readonly repeated = new Map<SendResult | 'rejected', { at: number; count: number }>();

  constructor(given: DriverOptions<V>, boot: number, now: () => number, gauges: () => Gauges) {
    this.given = given;
    this.boot = boot;
    this.now = now;
    const labels = { node: given.id, protocol: given.protocol.name };
    this.metrics = given.metrics === undefined ? null : new Metrics(given.metrics, labels, this.counts, gauges);
  }

  log(level: LogLevel, message: string, fields: Readonly<Record<string, LogField>> = {}): void {
    const { log, id, protocol } = this.given;
    if (log !== undefined) callSafely(() => log(level, message, { node: id, protocol: protocol.name, ...fields }));
  }

  stepped(input: Input<V> | null, outputs: readonly Output<V>[], now: number): void {
    if (input !== null) countOne(this.counts.steps, input.type);
    const { trace, id } = this.given;
    if (trace === undefined && this.onStep === null) return;

    const step = { node: id, boot: this.boot, now, input, outputs };
    this.onStep?.(step);
    if (trace !== undefined) callSafely(() => trace(step));
  }

  emit(event: V['event']): void {
    this.dispatch(() => this.listening.emit('event', event));
  }

  /** Emits the events that were buffered during startup. */
  emitBuffered(): void {
    const { early } = this;
    if (early === null) return;
    this.early = null;
    for (const callback of early) callback();
  }

  private dispatch(callback: () => void): void {
    if (this.early === null) {
      callback();
    } else {
      this.early.push(callback);
    }
  }

  frameFault(from: NodeId, reason: FrameFault, error: unknown): void {
    this.counts.rejected[reason]++;
    const detail = faultDetail(error);
    this.listening.emit('rejected', { from, reason, detail });
    const since = this.countSince('rejected');
    if (since > 0) this.log('warn', 'a frame was dropped', { from, reason, detail, since });
  }

  sendRefused(to: NodeId, result: SendResult, detail: string): void {
    const level = result === 'unknown-peer' || result === 'closed' ? 'debug' : 'error';
    const since = this.countSince(result);
    if (since > 0) this.log(level, 'the transport rejected a frame', { to, result, detail, since });
  }

  /** Returns the number of occurrences since the last log line, or 0 if it is too early for another line. */
  private countSince(what: SendResult | 'rejected'): number {
    const { at, count } = this.repeated.get(what) ?? { at: Number.NEGATIVE_INFINITY, count: 0 };
    const isDue = this.now() - at >= LINE_MS;
    this.repeated.set(what, isDue ? { at: this.now(), count: 0 } : { at, count: count + 1 });
    return isDue ? count + 1 : 0;
  }

  answered(outcome: string, durationMs: number): void {
    countOne(this.counts.answers, outcome);
    this.metrics?.answered(outcome, durationMs);
  }

  flushed(records: number, durationMs: number): void {
    this.counts.flushes++;
    this.metrics?.flushed(records, durationMs);
    this.setDiskState('ok');
  }

  full(): void {
    this.counts.refusedFlushes++;
    this.setDiskState('full');
  }

  applied(entries: number, durationMs: number): void {
    this.counts.appliedEntries += entries;
    if (entries > 0) this.metrics?.applied(durationMs);
  }

  warning(warning: TransportWarning): void {
    const { kind, peer, detail } = warning;
    this.log('warn', 'transport problem needs operator attention', { kind, peer, detail });
    this.dispatch(() => this.listening.emit('warning', warning));
  }

  snapshotted(operation: 'write' | 'restore', index: number, durationMs: number): void {
    this.metrics?.snapshotted(operation, durationMs);
    const message = operation === 'write' ? 'wrote a snapshot' : 'restored a snapshot';
    this.log('info', message, { index, durationMs: Math.round(durationMs) });
  }

  snapshotFailed(name: string, error: unknown): void {
    this.log('warn', 'a snapshot could not be read or written', { name, error: String(error) });
  }

  /** Logs changes of peer addresses. */
  readonly peersHooks: PeersHooks = {
    onRefused: (error) =>
      this.log('error', 'the transport rejected a peer address; the peer is unreachable until its address changes', {
        error: maskAddressesIn(String(error)),
      }),
    onConfigured: (peer, address, logged) =>
      this.log('warn', 'using the configured address of a peer instead of the older address in the log', {
        peer,
        address: maskAddress(address),
        logged: maskAddress(logged),
      }),
    onMoved: (peer, address, before) =>
      this.log('info', 'the address of a peer changed', {
        peer,
        address: maskAddress(address),
        before: maskAddress(before),
      }),
  };

  /** Unregisters the metric callbacks. */
  close(): void {
    this.metrics?.close();
  }

  private setDiskState(state: 'full' | 'ok'): void {
    if (this.isFull === (state === 'full')) return;
    this.isFull = state === 'full';
    this.log(this.isFull ? 'error' : 'info', this.isFull ? 'the disk is full' : 'the disk is no longer full');
    this.listening.emit('disk', { state });
  }
}
