/** The functions that a simulated service must not call, and what it can use instead. */

/** The reason why a function is forbidden, and the advice for its caller. */
export interface Ban {
  /** What the function takes from the real world. */
  readonly kind: 'clock' | 'random' | 'timer' | 'io' | 'thread';
  /** The replacement that the error names. */
  readonly alternative: string;
}

const orSimulated = (instead: string): string => `${instead}, or set globals: 'simulated' in the system (Node.js only)`;

export const CLOCK: Ban = { kind: 'clock', alternative: /* @__PURE__ */ orSimulated('env.clock.now()') };
export const THREAD_POOL: Ban = {
  kind: 'thread',
  alternative: /* @__PURE__ */ orSimulated('a synchronous alternative'),
};
const TIMER: Ban = { kind: 'timer', alternative: /* @__PURE__ */ orSimulated('env.clock.sleep() or setTimer()') };
const BROWSER_TIMER: Ban = { kind: 'timer', alternative: 'env.clock.setTimer()' };
const RANDOM: Ban = { kind: 'random', alternative: /* @__PURE__ */ orSimulated('env.random') };
const NETWORK: Ban = { kind: 'io', alternative: 'env.transport' };

/** The forbidden globals, by their path from the global object. */
export const FORBIDDEN: readonly (readonly [path: string, ban: Ban])[] = [
  ['setTimeout', TIMER],
  ['setInterval', TIMER],
  ['setImmediate', { kind: 'timer', alternative: /* @__PURE__ */ orSimulated('env.clock.nextTurn()') }],
  ['requestAnimationFrame', BROWSER_TIMER],
  ['requestIdleCallback', BROWSER_TIMER],
  ['AbortSignal.timeout', { kind: 'timer', alternative: /* @__PURE__ */ orSimulated('env.clock.timeout()') }],
  ['Date.now', CLOCK],
  ['Temporal.Now.instant', CLOCK],
  ['Temporal.Now.zonedDateTimeISO', CLOCK],
  ['Temporal.Now.plainDateTimeISO', CLOCK],
  ['Temporal.Now.plainDateISO', CLOCK],
  ['Temporal.Now.plainTimeISO', CLOCK],
  ['performance.now', CLOCK],
  ['process.hrtime', CLOCK],
  ['process.hrtime.bigint', CLOCK],
  ['Math.random', RANDOM],
  ['crypto.getRandomValues', RANDOM],
  ['crypto.randomUUID', RANDOM],
  ['crypto.subtle.generateKey', { kind: 'thread', alternative: 'a key that was generated before the run' }],
  ['fetch', { kind: 'io', alternative: /* @__PURE__ */ orSimulated('env.transport') }],
  ['WebSocket', NETWORK],
  ['XMLHttpRequest', NETWORK],
  ['EventSource', NETWORK],
  ['BroadcastChannel', NETWORK],
  ['MessageChannel', NETWORK],
  ['Worker', { kind: 'thread', alternative: 'a synchronous alternative' }],
];

/** The same functions in Node.js modules, which importers reach without a global. */
export const FORBIDDEN_IN_NODE: readonly (readonly [module: string, names: readonly string[], ban: Ban])[] = [
  ['node:timers', ['setTimeout', 'setInterval', 'setImmediate'], TIMER],
  ['node:timers/promises', ['setTimeout', 'setInterval', 'setImmediate'], TIMER],
  ['node:crypto', ['randomUUID', 'randomBytes', 'randomInt'], RANDOM],
  ['node:crypto', ['randomFillSync'], { kind: 'random', alternative: 'env.random' }],
];

export const SUBTLE_METHODS: readonly string[] = [
  'digest',
  'sign',
  'verify',
  'encrypt',
  'decrypt',
  'importKey',
  'exportKey',
  'deriveBits',
  'deriveKey',
  'wrapKey',
  'unwrapKey',
];
export const ASYNC_CRYPTO: readonly string[] = [
  'pbkdf2',
  'scrypt',
  'hkdf',
  'checkPrime',
  'generatePrime',
  'generateKey',
  'generateKeyPair',
  'randomFill',
];
