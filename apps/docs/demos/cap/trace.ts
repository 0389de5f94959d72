/** Runs a scenario on each store, and records the nodes' values and messages for the picture. */
import type { CoreOf, Input, Output, ProtocolTypes } from '@dsys/core';
import { quorumStore, raftStore } from '@dsys/examples/testing/classify/stores.js';
import type { QuorumTypes } from '@dsys/quorum';
import type { RaftTypes } from '@dsys/raft';
import type { Machine } from '@dsys/sim';
import { runStoreScenario, type Store, type StoreStep, type StoreTrial } from '@dsys/theorems';
import { recordIn } from '../replicas/records.ts';
import { DELAY_MS, type Sent } from '../replicas/rounds.ts';
import { type Label, numberIn, numberInRecord, quorumLabelOf, RaftLabels } from './labels.ts';

export interface Replica {
  /** The stored number. In Raft, this is the last applied write. */
  readonly value: number | null;
  /** Whether the node considers itself the Raft leader. */
  readonly isLeader: boolean;
}
export type Replicas = Readonly<Record<string, Replica>>;

export interface Trace {
  readonly trial: StoreTrial;
  /** The replicas after the last step. */
  readonly replicas: Replicas;
  /** The requests and responses since the start, without heartbeats. */
  readonly messages: readonly Message[];
}

export interface Message extends Omit<Sent<Replicas>, 'isLost'>, Label {}

interface Step<V extends ProtocolTypes> {
  readonly id: string;
  readonly core: CoreOf<V>;
  readonly input: Input<V>;
  readonly outputs: readonly Output<V>[];
}

/** What differs between the protocols. */
interface Observer<V extends ProtocolTypes> {
  /** Returns the node's replica after a step. */
  replicaOf(step: Step<V>, before: Replica): Replica;
  /** Returns null for a message that the picture omits. */
  labelOf(message: V['message'], from: string, to: string): Label | null;
}

const EMPTY: Replica = { value: null, isLeader: false };
export const NO_TRACE: Trace = {
  trial: { requests: [], contradiction: null },
  replicas: { n1: EMPTY, n2: EMPTY, n3: EMPTY },
  messages: [],
};

function trace<V extends ProtocolTypes, Op>(
  store: Store<V, Op>,
  steps: readonly StoreStep[],
  observer: Observer<V>,
): Trace {
  let { replicas } = NO_TRACE;
  const messages: Message[] = [];
  function observe(step: Step<V>, atMs: number): void {
    const { id: from, outputs } = step;
    replicas = { ...replicas, [from]: observer.replicaOf(step, replicas[from]!) };
    for (const output of outputs) {
      if (output.type !== 'send') continue;
      for (const to of [output.to].flat()) {
        const label = observer.labelOf(output.message, from, to);
        if (label !== null) messages.push({ from, to, atMs, nodes: replicas, ...label });
      }
    }
  }
  const { protocol } = store.system;
  // `runStoreScenario` returns only the clients' history, so each core's `step` is wrapped to observe its outputs.
  const recover: typeof protocol.recover = (options, recovery, records, nowMs) => {
    const recovered = protocol.recover(options, recovery, records, nowMs);
    const { core } = recovered;
    const step = core.step.bind(core);
    core.step = (input: Input<V>, now: number) => {
      const outputs = step(input, now);
      observe({ id: recovery.id, core, input, outputs }, now);
      return outputs;
    };
    return recovered;
  };
  const system = { ...store.system, protocol: { ...protocol, recover } };
  const trial = runStoreScenario({ ...store, system }, steps, { delayMs: DELAY_MS });
  return { trial, replicas, messages };
}

/** The key that `quorumStore` uses. */
const KEY = 'x';

export function traceQuorum(quorums: { readonly r: number; readonly w: number }, steps: readonly StoreStep[]): Trace {
  return trace(quorumStore(quorums), steps, {
    replicaOf: ({ id, core }) => ({ value: numberInRecord(recordIn(core, id, KEY)), isLeader: false }),
    labelOf: quorumLabelOf,
  } satisfies Observer<QuorumTypes>);
}

export function traceRaft(steps: readonly StoreStep[]): Trace {
  const store = raftStore();
  const labels = new RaftLabels();
  const machines = new Map<string, Machine>();
  const machine = (id: string): Machine => machines.set(id, store.system.machine!(id)).get(id)!;
  const appliedBy = (id: string): number | null => numberIn(machines.get(id)!.snapshot());
  const traced = trace({ ...store, system: { ...store.system, machine } }, steps, {
    replicaOf({ id, input, outputs }, before) {
      if (before.isLeader) labels.onLeaderInput(id, input);
      const roles = outputs.flatMap((each) =>
        each.type === 'event' && each.event.type === 'role' ? [each.event.role] : [],
      );
      return { value: appliedBy(id), isLeader: roles.length === 0 ? before.isLeader : roles.at(-1) === 'leader' };
    },
    labelOf: (...args) => labels.of(...args),
  } satisfies Observer<RaftTypes>);
  // A state machine can apply an entry after its core's last step.
  const replicas = Object.entries(traced.replicas).map(([id, replica]) => [id, { ...replica, value: appliedBy(id) }]);
  return { ...traced, replicas: Object.fromEntries(replicas) };
}
