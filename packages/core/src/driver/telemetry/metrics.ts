/**
 * OpenTelemetry metrics. `Meter` is a structural subset of the type in `@opentelemetry/api`, so that package is never
 * imported and a small stub also works. Counters are plain numbers that are read on collection. Only durations and
 * sizes are recorded as they occur.
 */
import { isMap } from '@dsys/codec';
import type { NodeId, SendResult } from '@dsys/transport';
import type { FrameFault } from '../network/frames.ts';
import { callSafely } from './hooks.ts';

/** Labels of a measurement. */
export type Attributes = Record<string, string>;

/** Metadata of an instrument. */
export interface InstrumentOptions {
  /** A human-readable description. */
  readonly description?: string;
  /** The unit, such as `s`. */
  readonly unit?: string;
  /**
   * Upper bounds of a histogram's buckets, as in `MetricOptions.advice` from `@opentelemetry/api` 1.7. An SDK view
   * overrides them.
   */
  readonly advice?: { readonly explicitBucketBoundaries?: number[] };
}

/** Receives values during collection. */
export interface ObservableResult {
  /** Reports one value. */
  observe(value: number, attributes?: Attributes): void;
}

/** An instrument whose values are read on collection. */
export interface Observable {
  /** Adds a callback that reports the values. */
  addCallback(callback: (result: ObservableResult) => void): void;
  /** Removes such a callback. */
  removeCallback(callback: (result: ObservableResult) => void): void;
}

/** An instrument for distributions. */
export interface Histogram {
  /** Records one value. */
  record(value: number, attributes?: Attributes): void;
}

/** The part of an OpenTelemetry `Meter` that a driver uses. */
export interface Meter {
  /** Creates a histogram, for durations and sizes. */
  createHistogram(name: string, options?: InstrumentOptions): Histogram;
  /** Creates a monotonic counter that is read on collection. */
  createObservableCounter(name: string, options?: InstrumentOptions): Observable;
  /** Creates a gauge that is read on collection. */
  createObservableGauge(name: string, options?: InstrumentOptions): Observable;
}

/** Counters since the node started. */
export class Counts {
  /** Steps by the type of their input. */
  readonly steps: Map<string, number> = new Map();
  /** Outgoing frames, by the transport's result. */
  readonly sent: Record<SendResult, number> = {
    queued: 0,
    full: 0,
    'unknown-peer': 0,
    'too-large': 0,
    'wrong-type': 0,
    closed: 0,
  };
  /** Frames that arrived and were dropped, by reason. */
  readonly rejected: Record<FrameFault, number> = { full: 0, unverified: 0, malformed: 0 };
  /** Completed requests, by outcome. */
  readonly answers: Map<string, number> = new Map();
  /** Incoming frames. */
  framesReceived = 0;
  /** Successful flushes. */
  flushes = 0;
  /** Flushes that were rejected because the disk was full. */
  refusedFlushes = 0;
  /** Entries that the state machine has applied. */
  appliedEntries = 0;
}

/** Adds one to the count of a name. */
export function countOne(counts: Map<string, number>, name: string): void {
  counts.set(name, (counts.get(name) ?? 0) + 1);
}

/** Current values that are read on collection. */
export interface Gauges {
  readonly outstanding: number;
  readonly lagEntries: number;
  readonly flushingMs: number;
}

/** Labels that all measurements of a node carry. */
export interface MetricsOptions {
  readonly node: NodeId;
  readonly protocol: string;
}

/**
 * Bucket bounds in seconds. OpenTelemetry's defaults (5, 10, …) assume milliseconds. These range from a fast disk to
 * one that is nearly hung.
 */
export const SHORT_SECONDS: readonly number[] = [
  1e-4, 2.5e-4, 5e-4, 1e-3, 2.5e-3, 5e-3, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10,
];
/** Bucket bounds in seconds for work that can take minutes. */
const LONG_SECONDS: readonly number[] = [0.01, 0.05, 0.25, 1, 2.5, 10, 30, 60, 300, 900, 3600];
/** Records that share a flush, by powers of two. */
const RECORDS: readonly number[] = Array.from({ length: 13 }, (_, i) => 2 ** i);

/** The instruments of one node. They exist only if the node has a meter. */
export class Metrics {
  private readonly common: Attributes;
  private readonly records: Record<'answer' | 'flush' | 'flushRecords' | 'apply' | 'snapshot', Histogram>;
  private readonly byOutcome = new Map<string, Attributes>();
  private readonly removals: (() => void)[] = [];

  constructor(meter: Meter, { node, protocol }: MetricsOptions, counts: Counts, gauges: () => Gauges) {
    this.common = { 'dsys.node': node, 'dsys.protocol': protocol };

    const seconds = (what: string, bounds = SHORT_SECONDS): InstrumentOptions => ({
      unit: 's',
      description: what,
      advice: { explicitBucketBoundaries: [...bounds] },
    });

    this.records = {
      answer: meter.createHistogram('dsys.node.answer.duration', seconds('Request latency, by outcome.')),
      flush: meter.createHistogram('dsys.node.flush.duration', seconds('Duration of a flush.')),
      flushRecords: meter.createHistogram('dsys.node.flush.records', {
        unit: '{record}',
        description: 'Records per flush.',
        advice: { explicitBucketBoundaries: [...RECORDS] },
      }),
      apply: meter.createHistogram('dsys.node.apply.duration', seconds('Time to apply a batch of entries.')),
      snapshot: meter.createHistogram(
        'dsys.node.snapshot.duration',
        seconds('Time to write or restore a snapshot.', LONG_SECONDS),
      ),
    };

    const counter = (name: string, unit: string, description: string, read: Read) =>
      this.observe(meter.createObservableCounter(`dsys.node.${name}`, { unit: `{${unit}}`, description }), read);
    const gauge = (name: string, unit: string, description: string, read: Read) =>
      this.observe(meter.createObservableGauge(`dsys.node.${name}`, { unit, description }), read);
    counter(
      'steps',
      'step',
      'Steps of the core, by input.',
      by('input', () => counts.steps),
    );

    counter(
      'frames.sent',
      'frame',
      'Outgoing frames, by send result.',
      by('result', () => counts.sent),
    );

    counter('frames.received', 'frame', 'Incoming frames.', (put) => put(counts.framesReceived));
    counter(
      'frames.rejected',
      'frame',
      'Incoming frames that were dropped, by reason.',
      by('reason', () => counts.rejected),
    );

    counter(
      'answers',
      'answer',
      'Completed requests, by outcome.',
      by('outcome', () => counts.answers),
    );

    counter('flushes', 'flush', 'Successful flushes.', (put) => put(counts.flushes));
    counter('flushes.refused', 'flush', 'Flushes rejected because the disk was full.', (put) =>
      put(counts.refusedFlushes),
    );
    counter('applied', 'entry', 'Entries applied to the state machine.', (put) => put(counts.appliedEntries));
    gauge('outstanding', '{request}', 'Pending requests.', (put) => put(gauges().outstanding));
    gauge('apply.lag', '{entry}', 'Committed entries that have not been applied.', (put) => put(gauges().lagEntries));
    gauge('flush.age', 's', 'Age of the flush in flight.', (put) => put(gauges().flushingMs / 1000));
  }

  answered(outcome: string, durationMs: number): void {
    if (!this.byOutcome.has(outcome)) this.byOutcome.set(outcome, { ...this.common, outcome });
    this.record('answer', durationMs / 1000, this.byOutcome.get(outcome));
  }

  flushed(records: number, durationMs: number): void {
    this.record('flush', durationMs / 1000);
    this.record('flushRecords', records);
  }

  applied(durationMs: number): void {
    this.record('apply', durationMs / 1000);
  }

  snapshotted(operation: string, durationMs: number): void {
    this.record('snapshot', durationMs / 1000, { ...this.common, operation });
  }

  /** Removes the callbacks of all instruments. */
  close(): void {
    for (const remove of this.removals) callSafely(remove);
    this.removals.length = 0;
  }

  private record(name: keyof Metrics['records'], value: number, attributes: Attributes = this.common): void {
    callSafely(() => this.records[name].record(value, attributes));
  }

  private observe(instrument: Observable, read: Read): void {
    const { common } = this;
    const callback = (result: ObservableResult) =>
      read((value, attributes) => result.observe(value, { ...common, ...attributes }));
    instrument.addCallback(callback);
    this.removals.push(() => instrument.removeCallback(callback));
  }
}

type Read = (put: (value: number, attributes?: Attributes) => void) => void;

/** Reads a table of totals, one value for each of its keys. */
function by(label: string, read: () => ReadonlyMap<string, number> | Readonly<Record<string, number>>): Read {
  return (put) => {
    const table = read();
    const rows = isMap(table) ? (table as Map<string, number>) : Object.entries(table);
    for (const [key, value] of rows) put(value, { [label]: key });
  };
}
