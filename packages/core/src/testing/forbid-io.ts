import { PropertyViolation } from './watch.ts';

/** The nondeterministic functions that a core must not call, grouped by the object that holds them. */
const FORBIDDEN: readonly (readonly [holder: readonly string[], names: readonly string[]])[] = [
  [[], ['setTimeout', 'setInterval', 'setImmediate', 'queueMicrotask', 'requestAnimationFrame', 'fetch', 'Date']],
  [['Math'], ['random']],
  [
    ['Temporal', 'Now'],
    ['instant', 'zonedDateTimeISO', 'plainDateTimeISO', 'plainDateISO', 'plainTimeISO'],
  ],
  [['performance'], ['now']],
  [['crypto'], ['getRandomValues', 'randomUUID']],
  [['process'], ['hrtime', 'nextTick']],
];

/** Runs a function with clocks, timers and randomness disabled. Calling any of them violates `property`. */
export function withoutIo<T>(property: string, run: () => T): T {
  const undo: (() => void)[] = [];
  for (const [path, names] of FORBIDDEN) {
    const holder = path.reduce<unknown>((from, key) => (from as Record<string, unknown>)?.[key], globalThis) as
      | Record<string, unknown>
      | undefined;
    for (const name of names) {
      if (typeof holder?.[name] !== 'function') continue;
      const own = Object.getOwnPropertyDescriptor(holder, name);
      // Not an arrow function, so that `new` also reaches it.
      const forbidden = function forbidden(): never {
        throw new PropertyViolation(property, `it calls ${[...path, name].join('.')}`);
      };
      Object.assign(forbidden, { now: forbidden }); // Covers `Date.now`.
      Object.defineProperty(holder, name, { value: forbidden, configurable: true, writable: true });
      undo.push(() => (own === undefined ? delete holder[name] : Object.defineProperty(holder, name, own)));
    }
  }

  try {
    return run();
  } finally {
    for (const restore of undo.reverse()) restore();
  }
}
