/** A protocol that emits exactly the outputs that a request lists, to test how the simulator handles each output. */
import type { CoreOf, Input, Output, Protocol } from '@dsys/core';
import { NO_FAULTS, named, parseAction, type SimAction, type System, World } from '../src/index.ts';

export interface ScriptWords {
  options: object;
  message: string;
  writes: readonly string[];
  event: never;
  answer: { readonly outcome: 'done' };
  input: { readonly type: 'do'; readonly ref: number; readonly outputs: Script };
}

export type Script = readonly Output<ScriptWords>[];

export class ScriptedCore implements CoreOf<ScriptWords> {
  private lastId = 0;

  step(input: Input<ScriptWords>): Output<ScriptWords>[] {
    if (input.type !== 'do') return [];
    const outputs = input.outputs.map((each) => (each.type === 'persist' ? { ...each, id: ++this.lastId } : each));
    return [...outputs, { type: 'answer', ref: input.ref, answer: { outcome: 'done' } }];
  }

  deadline(): number | null {
    return null;
  }

  clone(): this {
    return Object.assign(Object.create(Object.getPrototypeOf(this) as object) as this, this);
  }

  fingerprint(): string {
    return '';
  }
}

const bytesOf = (text: string): Uint8Array => new TextEncoder().encode(text);
const textOf = (bytes: Uint8Array): string => new TextDecoder().decode(bytes);

export const scripted = (newCore = () => new ScriptedCore()): Protocol<ScriptWords> => ({
  name: 'scripted',
  recover: () => ({ core: newCore(), outputs: [] }),
  encodeMessage: bytesOf,
  decodeMessage: textOf,
  encodeRecords: (writes) => writes.map(bytesOf),
  fingerprintMessage: (message) => message,
  fingerprintRecords: (records) => records.map(({ bytes }) => textOf(bytes)).join(),
});

/** The request that simulated clients repeat. Scripted tests can send any request. */
export const scriptedSystem = (
  outputs: Script = [],
  more: Partial<System<ScriptWords, Script>> = {},
): System<ScriptWords, Script> => ({
  name: 'scripted',
  protocol: scripted(),
  nodes: ['n1', 'n2'],
  options: () => ({}),
  workload: {
    next: () => outputs,
    describe: () => ({ f: 'do' }),
    input: (op, ref) => ({ type: 'do', ref, outputs: op }),
    outcome: () => ({ type: 'ok' }),
  },
  ...more,
});

export const doing = (...outputs: Script): SimAction => named({ type: 'ask', node: 'n1', client: 1, op: outputs });

/** Returns a cluster of this protocol after the given actions. */
export function worldOf(
  system: System<ScriptWords, Script>,
  ...actions: (SimAction | string)[]
): World<ScriptWords, Script> {
  const world = new World(system).boot();
  for (const each of actions) world.perform(typeof each === 'string' ? parseAction(each) : each);
  return world;
}

export const QUIET = { seed: 1, operations: 10, recoveryUs: 1_000, clients: 2, profile: NO_FAULTS };
