/**
 * Keeps the application's callbacks in the right async context, as seen by `AsyncLocalStorage`.
 *
 * Batches, queues and the driver's turns are shared by many calls, and would run in the context of whichever call
 * happened to start them. A callback that reads its tenant from that context would then get another request's. So a
 * callback that is stored, instead of being called after an `await`, is bound where the application passes it in.
 */
import { builtinModule } from '@dsys/codec';

interface AsyncHooks {
  /** See https://nodejs.org/api/async_context.html#class-asyncresource. */
  readonly AsyncResource: new (
    type: string,
  ) => { runInAsyncScope<A extends unknown[], R>(callback: (...args: A) => R, self: undefined, ...args: A): R };
}

/** Browsers have no async context, and Cloudflare Workers throw if one request enters that of another. */
const hooks = /* @__PURE__ */ (() =>
  globalThis.navigator?.userAgent === 'Cloudflare-Workers'
    ? undefined
    : builtinModule<AsyncHooks>('node:async_hooks'))();

/** Returns a function that calls `callback` in the current async context, wherever it is called from. */
export function bindContext<A extends unknown[], R>(callback: (...args: A) => R): (...args: A) => R {
  if (hooks === undefined) return callback;
  const resource = new hooks.AsyncResource('dsys');
  return (...args) => resource.runInAsyncScope(callback, undefined, ...args);
}
