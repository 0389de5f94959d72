/**
 * Identifies the simulated process whose code is running, with an `AsyncLocalStorage`. The sandbox's own attribution ends
 * with an event's microtasks, but ordinary code also continues in `process.nextTick`. The storage slows down every
 * promise, so it is enabled only during runs that have simulated globals.
 */
import { builtinModule } from '@dsys/codec';
import type { Caller } from '../sandbox.ts';

/** Implementations by path, such as `Date.now` or `node:timers.setTimeout`. All processes have the same paths. */
export type Implementations = Readonly<Record<string, (...args: never[]) => unknown>>;

export interface ProcessContext extends Caller {
  readonly implementations: Implementations;
  /** Collects the paths of the implementations that are called. */
  readonly used?: Set<string>;
  /** Stops virtual time until real work has finished. */
  waitFor(work: Promise<unknown>): void;
}

interface ContextStorage {
  run<T>(context: ProcessContext | null, code: () => T): T;
  getStore(): ProcessContext | null | undefined;
  disable(): void;
}

interface AsyncHooks {
  readonly AsyncLocalStorage: new () => ContextStorage;
  readonly AsyncResource: new (type: string) => { runInAsyncScope(code: () => void): void };
}

let hooks: AsyncHooks | undefined;
let storage: ContextStorage | null = null;

export const hasContexts = (): boolean => storage !== null;

/** Returns the function that disables the storage again. */
export function enableContexts(): () => void {
  hooks = builtinModule<AsyncHooks>('node:async_hooks');
  if (hooks === undefined) throw new TypeError("globals: 'simulated' requires Node.js; in other runtimes, use env");
  storage = new hooks.AsyncLocalStorage();
  return () => {
    storage!.disable();
    storage = null;
  };
}

/** Runs code, and everything that it schedules, as part of a process, or of none. */
export const runIn = <T>(context: ProcessContext | null, code: () => T): T =>
  storage === null ? code() : storage.run(context, code);

export const currentProcess = (): ProcessContext | null => storage?.getStore() ?? null;

/** Makes a callback see the current value of every `AsyncLocalStorage`, as that of a real timer does. */
export function withCurrentContext(callback: () => void): () => void {
  const resource = new hooks!.AsyncResource('SimulatedTimer');
  return () => resource.runInAsyncScope(callback);
}
