/**
 * The driver's source of time and event-loop turns. The system clock uses feature detection:
 *
 *     next turn    setImmediate (Node, Bun, Deno), else a MessageChannel (browsers, workers), else a timer of 0 ms
 *     timers       setTimeout
 *     now          performance.now(), which is monotonic
 *
 * `setImmediate` runs after the poll phase, so one turn sees all completed socket and disk I/O. Browsers do not
 * guarantee this order between a message port and a socket, but usually keep it.
 */

/** A source of time, timers and event-loop turns. Use {@link ManualClock} in tests. */
export interface Clock {
  /** Returns milliseconds since an arbitrary origin, possibly with a fraction. The driver ignores any decrease. */
  now(): number;
  /**
   * Returns the wall-clock time in milliseconds. Unlike `now`, it keeps running while the machine is suspended. The
   * driver notifies a core that relies on elapsed time, such as a leader with a lease, when the two clocks diverge.
   *
   * @defaultValue `Date.now()`
   */
  wallNow?(): number;
  /** Calls `wake` once, after this delay or somewhat later. Returns a function that cancels the call. */
  wakeAfter(delayMs: number, wake: () => void): () => void;
  /**
   * Calls `turn` once, after all I/O that has already completed is delivered. Returns a function that cancels the call.
   */
  nextTurn(turn: () => void): () => void;
  /** Releases the clock's resources. A driver closes only a clock that it created. */
  close?(): void;
}

/** The runtime globals that a clock uses. */
export interface Globals {
  readonly performance: { now(): number };
  readonly setTimeout: (run: () => void, delayMs: number) => unknown;
  readonly clearTimeout: (timer: unknown) => void;
  readonly setImmediate?: (run: () => void) => unknown;
  readonly clearImmediate?: (immediate: unknown) => void;
  readonly MessageChannel?: new () => { readonly port1: Port; readonly port2: Port };
}

interface Port {
  onmessage: (() => void) | null;
  postMessage(message: null): void;
  close(): void;
}

/** A longer delay overflows 31 bits and would fire immediately. `Wake` rearms a timer that fires early. */
const LONGEST_TIMER_MS = 2 ** 31 - 1;

/** Marks a system clock, and with it any copy that overrides some of its methods. */
const SYSTEM = /* @__PURE__ */ Symbol.for('@dsys/core/system-clock');

/** Creates a clock from the current runtime's timers. */
export const systemClock = (): Clock => Object.assign(clockOf(globalThis as unknown as Globals), { [SYSTEM]: true });

/** Whether this clock is known to run by itself. Any other clock may stand still until its owner advances it. */
export const isSystemClock = (clock: Clock): boolean => SYSTEM in clock;

/** Creates a clock from these globals. */
export function clockOf(globals: Globals): Clock {
  // Only these globals are read: a page may not be allowed to read all of them (`localStorage` throws in a sandbox).
  const { performance, setTimeout, clearTimeout, setImmediate, clearImmediate, MessageChannel } = globals;
  const now = () => performance.now();

  const wakeAfter = (delayMs: number, wake: () => void) => {
    const timer = setTimeout(wake, Math.min(delayMs, LONGEST_TIMER_MS));
    return () => clearTimeout(timer);
  };

  if (setImmediate !== undefined && clearImmediate !== undefined) {
    const nextTurn = (turn: () => void) => {
      const immediate = setImmediate(turn);
      return () => clearImmediate(immediate);
    };
    return { now, wakeAfter, nextTurn };
  }

  if (MessageChannel === undefined) return { now, wakeAfter, nextTurn: (turn) => wakeAfter(0, turn) };
  return { now, wakeAfter, ...turnsOf(new MessageChannel()) };
}

function turnsOf({ port1, port2 }: { readonly port1: Port; readonly port2: Port }): Pick<Clock, 'nextTurn' | 'close'> {
  let waiting: (() => void)[] = [];
  port1.onmessage = () => {
    const turns = waiting;
    waiting = [];
    for (const turn of turns) turn();
  };

  return {
    nextTurn(turn) {
      if (waiting.push(turn) === 1) port2.postMessage(null);
      return () => {
        waiting = waiting.filter((other) => other !== turn);
      };
    },
    close() {
      port1.onmessage = null;
      port1.close();
    },
  };
}
