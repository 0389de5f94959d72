/** The clocks and timers of Node.js, on a simulated clock. */
import { wrongType } from '@dsys/codec';
import type { ServiceClock, SleepOptions, Timer } from '../clock.ts';
import { type Implementations, withCurrentContext } from './context.ts';

/** The date at which every run starts: 2025-01-01T00:00:00Z. */
const EPOCH_MS = 1_735_689_600_000;

/** Node.js truncates a delay, and replaces one outside this range by 1. */
const delayOf = (ms: unknown): number => (Number(ms) >= 1 && Number(ms) < 2 ** 31 ? Math.trunc(Number(ms)) : 1);

/** @param runStartMs - The reading of the clock when the run started. */
export function clocksOf(clock: ServiceClock, runStartMs: number): Implementations {
  const processStartMs = clock.now();
  const dateNow = (): number => EPOCH_MS + clock.wallNow() - runStartMs;
  return {
    'Date.now': dateNow,
    ...temporalNowOf(dateNow),
    'performance.now': () => clock.now() - processStartMs,
    'process.uptime': () => (clock.now() - processStartMs) / 1000,
    'process.hrtime': ([seconds, nanoseconds]: [number, number] = [0, 0]) => {
      const ms = clock.now() - seconds * 1000 - nanoseconds / 1e6;
      return [Math.floor(ms / 1000), (ms % 1000) * 1e6];
    },
    'process.hrtime.bigint': () => BigInt(clock.now()) * 1_000_000n,
  };
}

/** The part of `Temporal` that is needed here. Some runtimes have none. */
declare const Temporal:
  | {
      readonly Now: { timeZoneId(): string };
      readonly Instant: {
        fromEpochMilliseconds(ms: number): {
          toZonedDateTimeISO(zone: unknown): Record<'toPlainDateTime' | 'toPlainDate' | 'toPlainTime', () => unknown>;
        };
      };
    }
  | undefined;

function temporalNowOf(dateNow: () => number): Implementations {
  if (typeof Temporal === 'undefined') return {};

  const instant = () => Temporal.Instant.fromEpochMilliseconds(Math.floor(dateNow()));
  const zoned = (zone: unknown = Temporal.Now.timeZoneId()) => instant().toZonedDateTimeISO(zone);
  return {
    'Temporal.Now.instant': instant,
    'Temporal.Now.zonedDateTimeISO': zoned,
    'Temporal.Now.plainDateTimeISO': (zone: unknown) => zoned(zone).toPlainDateTime(),
    'Temporal.Now.plainDateISO': (zone: unknown) => zoned(zone).toPlainDate(),
    'Temporal.Now.plainTimeISO': (zone: unknown) => zoned(zone).toPlainTime(),
  };
}

export function timersOf(clock: ServiceClock): Implementations {
  const pending = new Map<number, { close(): unknown }>();
  let lastId = 0;

  /** Returns an object with the methods of a Node.js `Timeout`. */
  function start(callback: unknown, ms: unknown, args: unknown[], repeats: boolean): object {
    if (typeof callback !== 'function') throw wrongType('callback', 'a function', callback);

    const id = ++lastId;
    let timer: Timer | undefined;
    let isClosed = false;
    const fire = withCurrentContext(() => {
      pending.delete(id);
      if (repeats) handle.refresh();
      Reflect.apply(callback, handle, args);
    });
    const handle = {
      refresh(): object {
        if (isClosed) return handle;
        if (timer !== undefined) clock.clearTimer(timer);
        timer = clock.setTimer(delayOf(ms), fire);
        pending.set(id, handle);
        return handle;
      },
      close(): object {
        isClosed = true;
        clock.clearTimer(timer!);
        pending.delete(id);
        return handle;
      },
      // A simulated process runs until it crashes, whatever its timers.
      ref: (): object => handle,
      unref: (): object => handle,
      hasRef: () => true,
      [Symbol.toPrimitive]: () => id,
    };
    return handle.refresh();
  }

  function clear(handle: { close?(): unknown } | number | null | undefined): void {
    if (typeof handle === 'object') {
      handle?.close?.();
    } else {
      pending.get(Number(handle))?.close();
    }
  }

  async function sleep(ms: unknown, value?: unknown, options?: SleepOptions): Promise<unknown> {
    // Node.js has further options, such as `ref`, which mean nothing in virtual time.
    const signal = options?.signal;
    await clock.sleep(delayOf(ms), signal && { signal }).catch((cause: unknown) => {
      throw Object.assign(new Error('The operation was aborted', { cause }), { name: 'AbortError', code: 'ABORT_ERR' });
    });
    return value;
  }

  const timers: Implementations = {
    setTimeout: (callback: unknown, ms: unknown, ...args: unknown[]) => start(callback, ms, args, false),
    setInterval: (callback: unknown, ms: unknown, ...args: unknown[]) => start(callback, ms, args, true),
    // An immediate takes 1 ms, because a polling loop would otherwise stop virtual time.
    setImmediate: (callback: unknown, ...args: unknown[]) => start(callback, 1, args, false),
    clearTimeout: clear,
    clearInterval: clear,
    clearImmediate: clear,
  };

  return {
    ...timers,
    ...Object.fromEntries(Object.entries(timers).map(([name, each]) => [`node:timers.${name}`, each])),
    'node:timers/promises.setTimeout': sleep,
    'node:timers/promises.setImmediate': (value: unknown, options?: SleepOptions) => sleep(1, value, options),
    async *'node:timers/promises.setInterval'(ms: unknown, value: unknown, options?: SleepOptions) {
      for (;;) yield await sleep(ms, value, options);
    },
    'AbortSignal.timeout': (ms: number) => clock.timeout(ms),
  };
}
