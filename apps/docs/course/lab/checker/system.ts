/** A cluster of the reader's nodes, as a system for the simulator. */
import type { Protocol } from '@dsys/core';
import type { SimNode, System, Watcher, Workload } from '@dsys/sim';
import { Choices } from './choices.ts';
import type { Program } from './compile.ts';
import { monitorsOf } from './monitors.ts';
import { LabNode } from './node.ts';
import type { Plan } from './plan.ts';
import type { Command, LabTypes } from './protocol.ts';

export type LabSystem = System<LabTypes, Command>;

/** The code under test. */
export interface Subject {
  readonly program: Program;
  /** Receives the cost of each call of the code. */
  spend(cost: number): void;
  /** Receives the code's console output. Without it, the output is not even formatted. */
  print?(node: string, text: string): void;
}

const encoder = new TextEncoder();
const decoder = new TextDecoder();

const lastSaved = (records: readonly { bytes: Uint8Array }[]): string =>
  records.length === 0 ? 'null' : decoder.decode(records.at(-1)!.bytes);

export const FORMATS: Omit<Protocol<LabTypes>, 'recover'> = {
  name: 'lab',
  encodeMessage: (json) => encoder.encode(json),
  decodeMessage: (bytes) => decoder.decode(bytes),
  fingerprintMessage: (json) => json,
  encodeRecords: (json) => [encoder.encode(json)],
  fingerprintRecords: lastSaved,
};

/** The scheduler creates the requests, and replies are events, because a retry may be answered by another node. */
const WORKLOAD: Workload<LabTypes, Command> = {
  next() {
    throw new Error('The lab’s scheduler creates all requests.');
  },
  describe: ({ op, key, value }) => ({ f: op, key, value }),
  input: (command) => ({ type: 'request', command }),
  outcome: () => ({ type: 'ok' }),
};

export function systemOf({ program, spend, print }: Subject, plan: Plan): LabSystem {
  const { nodes } = plan;
  const recover: Protocol<LabTypes>['recover'] = (_options, { id, boot }, records, now) => {
    const core = new LabNode({
      program,
      id,
      nodes,
      saved: lastSaved(records),
      print: print === undefined ? null : (text) => print(id, text),
      random: randomOf(plan, id, boot),
      spend,
    });
    return { core, outputs: core.start(now) };
  };
  return {
    name: 'lab',
    protocol: { ...FORMATS, recover },
    nodes,
    options: () => ({}),
    workload: WORKLOAD,
    monitors: monitorsOf(plan.stage),
  };
}

/** Returns `Math.random` for one start of a node. */
function randomOf({ seed }: Plan, id: string, boot: number): () => number {
  const choices = new Choices(seed, `${id} ${boot}`);
  return () => choices.fraction();
}

/** The node must be up. */
export const coreOf = (node: SimNode<LabTypes>): LabNode => node.executor!.core as LabNode;

export function watcherOf(callbacks: Pick<Watcher<LabTypes>, 'sent' | 'stepped'>): Watcher<LabTypes> {
  const ignore = (): void => undefined;
  return { ...callbacks, flushing: ignore, applying: ignore, owing: ignore, answered: ignore };
}
