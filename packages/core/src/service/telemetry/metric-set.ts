/**
 * The metrics of one member or client. Each is defined once, appears in `text()`, and is passed on to the user's
 * OpenTelemetry meter. The set is itself a `Meter`, so that a node's instruments take both routes too.
 */
import { wrongType } from '@dsys/codec';
import { callSafely } from '../../driver/telemetry/hooks.ts';
import {
  type Attributes,
  type Histogram,
  type InstrumentOptions,
  type Meter,
  type Observable,
  SHORT_SECONDS,
} from '../../driver/telemetry/metrics.ts';
import { Buckets } from './buckets.ts';
import { type Callback, MeterSlot } from './meter-slot.ts';
import { labelText, type MetricFamily, prometheusText, type Sample } from './prometheus-text.ts';

/** Describes a metric. `name` and `unit` follow OpenTelemetry, as in `dsys.kv.size` and `By`. */
export interface MetricDefinition {
  readonly name: string;
  readonly description: string;
  readonly unit?: string;
  readonly labels?: readonly string[];
}

/** Returns the series for these label values, and creates it on first use. */
export type Labelled<Series> = (...values: string[]) => Series;

/** Reports the current values of a metric during collection. */
export type ReadMetric = (put: (value: number, labels?: Attributes) => void) => void;

/** Label values can come from clients. Beyond this many series of one metric, all further values count as `other`. */
const MAX_SERIES = 500;
const MAX_LABEL_LENGTH = 200;
const METER_METHODS = ['createHistogram', 'createObservableCounter', 'createObservableGauge'] as const;

export class MetricSet implements Meter {
  private meter: MeterSlot | undefined;
  private readonly families = new Map<string, MetricFamily>();
  private readonly removals: (() => void)[] = [];

  /** @param identity - Attributes of all series in the meter, such as `dsys.cluster` and `dsys.node`. */
  constructor(meter?: Meter, identity: Attributes = {}) {
    if (meter !== undefined && METER_METHODS.some((method) => typeof meter?.[method] !== 'function')) {
      throw wrongType('metrics', `an object with ${METER_METHODS.join(', ')}`, meter);
    }
    this.meter = meter && MeterSlot.take(meter, identity);
  }

  /** Defines a total. A series starts at 0; create it before its first event, so that `increase()` sees that event. */
  counter(definition: MetricDefinition): Labelled<{ value: number }> {
    return this.stored('counter', definition);
  }

  /** Defines a value that the caller sets. */
  gauge(definition: MetricDefinition): Labelled<{ value: number }> {
    return this.stored('gauge', definition);
  }

  /** Defines a metric that is read on collection, and so adds no work to a call. */
  observe(type: 'counter' | 'gauge', { name, description, unit = '' }: MetricDefinition, read: ReadMetric): void {
    const instrument = this.observable(type, name, { description, unit });
    const callback: Callback = (result) => read((value, labels) => result.observe(value, labels));
    instrument.addCallback(callback);
    this.removals.push(() => instrument.removeCallback(callback));
  }

  /** Defines a histogram in seconds, whose series take milliseconds. */
  durations(
    { name, description, labels = [] }: MetricDefinition,
    boundsInSeconds: readonly number[] = SHORT_SECONDS,
  ): Labelled<{ record(ms: number): void }> {
    const advice = { explicitBucketBoundaries: [...boundsInSeconds] };
    const histogram = this.createHistogram(name, { description, unit: 's', advice });
    return labelled(labels, (attributes) => ({ record: (ms) => histogram.record(ms / 1000, attributes) }));
  }

  /** Returns all metrics in Prometheus's text format. */
  text(): string {
    return Array.from(this.families.values(), (family) => prometheusText(family)).join('');
  }

  /** Returns one metric under another Prometheus name and other label names, or '' if it is not defined. */
  textAs(name: string, alias: string, labelAliases: Attributes): string {
    const family = this.families.get(name);
    if (family === undefined) return '';
    const renamed = (labels: Attributes): Attributes =>
      Object.fromEntries(Object.entries(labels).map(([label, value]) => [labelAliases[label] ?? label, value]));
    const samples = (): Sample[] => family.samples().map((sample) => ({ ...sample, labels: renamed(sample.labels) }));
    return prometheusText({ ...family, samples }, alias);
  }

  /** Unregisters the callbacks from the user's meter, where state gauges then report 0. */
  close(): void {
    for (const remove of this.removals.splice(0)) callSafely(remove);
    this.meter?.release();
    this.meter = undefined;
  }

  /** Recording is fastest if the caller reuses its attribute objects. */
  createHistogram(name: string, options: InstrumentOptions = {}): Histogram {
    const forwarded = this.meter?.createHistogram(name, options);
    const byText = new Map<string, Buckets>();
    const byObject = new WeakMap<Attributes, Buckets>();

    const find = (attributes: Attributes): Buckets => {
      const text = labelText(attributes);
      const buckets = byText.get(text) ?? new Buckets(options.advice?.explicitBucketBoundaries ?? [], attributes);
      byText.set(text, buckets);
      byObject.set(attributes, buckets);
      return buckets;
    };

    const samples = (): Sample[] => [...byText.values()].flatMap((buckets) => buckets.samples());
    this.families.set(name, { ...options, name, type: 'histogram', samples });
    return {
      record: (value, attributes = {}) => {
        (byObject.get(attributes) ?? find(attributes)).record(value);
        if (forwarded !== undefined) callSafely(() => forwarded.record(value, attributes));
      },
    };
  }

  createObservableCounter(name: string, options: InstrumentOptions = {}): Observable {
    return this.observable('counter', name, options);
  }

  createObservableGauge(name: string, options: InstrumentOptions = {}): Observable {
    return this.observable('gauge', name, options);
  }

  private stored(type: 'counter' | 'gauge', definition: MetricDefinition): Labelled<{ value: number }> {
    const all: { value: number; readonly labels: Attributes }[] = [];
    this.observe(type, definition, (put) => {
      for (const { value, labels } of all) put(value, labels);
    });
    return labelled(definition.labels ?? [], (labels) => {
      const series = { value: 0, labels };
      all.push(series);
      return series;
    });
  }

  private observable(type: 'counter' | 'gauge', name: string, options: InstrumentOptions): Observable {
    const { meter } = this;
    const forwarded =
      type === 'counter' ? meter?.createObservableCounter(name, options) : meter?.createObservableGauge(name, options);
    let latest: Callback | undefined;

    const samples = (): Sample[] => {
      const all: Sample[] = [];
      latest?.({ observe: (value, labels = {}) => void all.push({ labels, value }) });
      return all;
    };

    this.families.set(name, { ...options, name, type, samples });
    return {
      addCallback(callback) {
        latest = callback;
        forwarded?.addCallback(callback);
      },
      // The text keeps its values, because a scraper can arrive during shutdown.
      removeCallback: (callback) => forwarded?.removeCallback(callback),
    };
  }
}

function labelled<Series>(names: readonly string[], create: (labels: Attributes) => Series): Labelled<Series> {
  const all = new Map<string, Series>();
  const keyOf = (values: string[]): string => (values.length === 1 ? values[0]! : JSON.stringify(values));
  const add = (given: string[]): Series => {
    const values = given.map((value) => (all.size >= MAX_SERIES || value.length > MAX_LABEL_LENGTH ? 'other' : value));
    const series = all.get(keyOf(values)) ?? create(Object.fromEntries(names.map((name, i) => [name, values[i]!])));
    all.set(keyOf(values), series);
    return series;
  };
  return (...values) => all.get(keyOf(values)) ?? add(values);
}
