/**
 * The series that one member or client has in the user's OpenTelemetry meter. A slot guards against two properties of
 * the SDK (`DeltaMetricProcessor` and `TemporalMetricProcessor` in `@opentelemetry/sdk-metrics` 2.12):
 *
 * - Observations with equal attributes overwrite each other. So if an open member or client has the same attributes, the
 *   next one also gets `dsys.instance`.
 * - A cumulative exporter repeats the last value of a series for ever, even after its callback is removed. So a state
 *   gauge, such as `ready`, keeps its callback, which reports 0 for every series that no longer has a value.
 *
 * A released slot does not refer to its owner. The next owner with the same attributes continues its series.
 */

import { callSafely } from '../../driver/telemetry/hooks.ts';
import type {
  Attributes,
  Histogram,
  InstrumentOptions,
  Meter,
  Observable,
  ObservableResult,
} from '../../driver/telemetry/metrics.ts';

export type Callback = (result: ObservableResult) => void;

/** The unit of a gauge that is 1 while a condition holds. */
export const STATE_UNIT = '{state}';

const slotsByMeter = /* @__PURE__ */ new WeakMap<Meter, Map<string, MeterSlot>>();

export class MeterSlot implements Meter {
  private readonly meter: Meter;
  private readonly attributes: Attributes;
  private readonly states = new Map<string, StateGauge>();
  private isTaken = false;

  static take(meter: Meter, identity: Attributes): MeterSlot {
    const slots = slotsByMeter.get(meter) ?? new Map<string, MeterSlot>();
    slotsByMeter.set(meter, slots);

    for (let instance = 1; ; instance++) {
      const attributes = instance === 1 ? identity : { ...identity, 'dsys.instance': String(instance) };
      const key = JSON.stringify(attributes);
      const slot = slots.get(key) ?? new MeterSlot(meter, attributes);
      if (slot.isTaken) continue;
      slot.isTaken = true;
      slots.set(key, slot);
      return slot;
    }
  }

  private constructor(meter: Meter, attributes: Attributes) {
    this.meter = meter;
    this.attributes = attributes;
  }

  release(): void {
    this.isTaken = false;
  }

  createHistogram(name: string, options?: InstrumentOptions): Histogram {
    const histogram = this.meter.createHistogram(name, options);
    const merged = new WeakMap<Attributes, Attributes>();
    return {
      record: (value, own = this.attributes) => {
        if (!merged.has(own)) merged.set(own, { ...this.attributes, ...own });
        histogram.record(value, merged.get(own));
      },
    };
  }

  createObservableCounter(name: string, options?: InstrumentOptions): Observable {
    return withAttributes(this.meter.createObservableCounter(name, options), this.attributes);
  }

  createObservableGauge(name: string, options?: InstrumentOptions): Observable {
    const create = (): Observable => withAttributes(this.meter.createObservableGauge(name, options), this.attributes);
    if (options?.unit !== STATE_UNIT) return create();

    const gauge = this.states.get(name) ?? new StateGauge(create());
    this.states.set(name, gauge);
    return gauge;
  }
}

/** The result takes one callback. */
function withAttributes(instrument: Observable, attributes: Attributes): Observable {
  let source: Callback;
  const collect: Callback = (result) =>
    source({ observe: (value, own) => result.observe(value, { ...attributes, ...own }) });
  return {
    addCallback(callback) {
      source = callback;
      instrument.addCallback(collect);
    },
    removeCallback: () => instrument.removeCallback(collect),
  };
}

class StateGauge implements Observable {
  private readonly series = new Map<string, { value: number; readonly labels: Attributes }>();
  private source: Callback | null = null;

  constructor(instrument: Observable) {
    instrument.addCallback((result) => {
      this.update();
      for (const { value, labels } of this.series.values()) result.observe(value, labels);
    });
  }

  addCallback(callback: Callback): void {
    this.source = callback;
  }

  removeCallback(): void {
    // A member that stops before the first collection must have its series too.
    callSafely(() => this.update());
    this.source = null;
  }

  private update(): void {
    for (const series of this.series.values()) series.value = 0;
    this.source?.({ observe: (value, labels = {}) => void this.series.set(JSON.stringify(labels), { value, labels }) });
  }
}
