/**
 * Makes asynchronous `zlib` and `crypto` calls deterministic. The real work is done while virtual time stands still, and
 * a simulated timer delivers its result. Work with a random result is refused.
 */

import { builtinModule } from '@dsys/codec';
import { SUBTLE_METHODS } from '../forbidden.ts';
import { locate, replace } from '../replace.ts';
import { RealWorldError } from '../sandbox.ts';
import { type ZlibHandle, zlibHandlePrototypes } from '../zlib-handles.ts';
import { currentProcess, type ProcessContext, runIn } from './context.ts';

type Callable = (...args: unknown[]) => unknown;

/** The native object behind a `node:crypto` call. It has `ondone` only if the call is asynchronous. */
interface CryptoJob {
  run?: () => unknown;
  ondone?: Callable;
}

const FIXED_KEY = 'a key that was generated before the run';
/** What cannot be simulated, by the type of its resource in `node:async_hooks`. */
const REFUSED: Readonly<Record<string, readonly [called: string, instead: string]>> = {
  KEYGENREQUEST: ['node:crypto.generateKey', FIXED_KEY],
  KEYPAIRGENREQUEST: ['node:crypto.generateKeyPair', FIXED_KEY],
  RANDOMPRIMEREQUEST: ['node:crypto.generatePrime', 'a fixed prime'],
  RANDOMBYTESREQUEST: ['node:crypto.randomFill, or a saved reference to randomBytes,', 'crypto.getRandomValues'],
};
const RANDOMIZED = ['sign with ECDSA', 'sign with RSA-PSS', 'encrypt with RSA-OAEP', 'wrapKey with RSA-OAEP'];

/** Returns the functions that undo the replacements. */
export function simulateThreadPool(): (() => void)[] {
  return [...SUBTLE_METHODS.map(simulateSubtle), ...zlibHandlePrototypes().flatMap(simulateZlib), simulateCryptoJobs()];
}

/** Calls `deliver` after one virtual millisecond, unless the process crashes first. `work` has finished by then. */
function afterWork(context: ProcessContext, work: Promise<unknown> | null, deliver: () => unknown): void {
  if (work !== null) context.waitFor(work);
  (context.implementations['setImmediate'] as Callable)(deliver);
}

function refuse(context: ProcessContext, called: string, alternative: string, trap: unknown): never {
  const error = new RealWorldError(called, alternative, context.node, trap);
  context.caught(error);
  throw error;
}

function simulateSubtle(method: string): () => void {
  const [subtle] = locate(`crypto.subtle.${method}`);
  const real = subtle![method] as Callable;
  return replace(subtle!, method, function simulated(...args: unknown[]): unknown {
    const context = currentProcess();
    if (context === null) return real.apply(subtle, args);

    const algorithm = args[method === 'wrapKey' ? 3 : 0] as { name?: string } | undefined;
    const use = `${method} with ${String(algorithm?.name ?? algorithm).toUpperCase()}`;
    if (RANDOMIZED.includes(use)) {
      refuse(
        context,
        `crypto.subtle.${use}`,
        'an algorithm without a random result, such as Ed25519 or AES',
        simulated,
      );
    }

    const result = runIn(null, () => real.apply(subtle, args)) as Promise<unknown>;
    return new Promise((resolve) => afterWork(context, Promise.allSettled([result]), () => resolve(result)));
  });
}

function simulateZlib(prototype: ZlibHandle): (() => void)[] {
  const { init, write } = prototype;
  const callbacks = new WeakMap<ZlibHandle, Callable>();

  function simulatedInit(this: ZlibHandle, ...args: unknown[]): unknown {
    callbacks.set(this, args.find((each) => typeof each === 'function') as Callable);
    return init.apply(this, args);
  }

  function simulatedWrite(this: ZlibHandle, ...args: unknown[]): unknown {
    const context = currentProcess();
    if (context === null) return write.apply(this, args);
    const callback = callbacks.get(this);
    if (callback === undefined) refuse(context, 'a zlib stream from before the run', 'a new stream', simulatedWrite);
    this.writeSync(...args);
    return afterWork(context, null, () => callback.call(this));
  }

  return [replace(prototype, 'init', simulatedInit), replace(prototype, 'write', simulatedWrite)];
}

/** A hook also sees a call through a saved reference, such as `promisify(scrypt)`. */
function simulateCryptoJobs(): () => void {
  function init(_id: number, type: string, _trigger: number, job: CryptoJob): void {
    const context = type.endsWith('REQUEST') ? currentProcess() : null;
    if (context === null || job.run === undefined) return;

    const { run } = job;
    job.run = () => {
      const { ondone } = job;
      if (ondone === undefined) return run.call(job);

      if (REFUSED[type] !== undefined) refuse(context, ...REFUSED[type], job.run);
      let results: unknown[];
      const work = new Promise<void>((resolve) => {
        job.ondone = (...args) => {
          results = args;
          resolve();
        };
      });

      run.call(job);
      return afterWork(context, work, () => ondone.apply(job, results));
    };
  }

  const createHook = builtinModule('node:async_hooks')!['createHook'] as Callable;
  const hook = createHook({ init }) as { enable(): void; disable(): void };
  hook.enable();
  return () => hook.disable();
}
