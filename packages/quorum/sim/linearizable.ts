/** A simulated cluster with linearizable keys. */
import { keyValue, linearizable } from '@dsys/check';
import { below, type CoreOf, type Input, type Output, type Protocol, type Rename } from '@dsys/core';
import type { HistoryEvent, Judgement, System, Workload } from '@dsys/sim';
import type { QuorumCore } from '../src/core.ts';
import { type QuorumTypes, quorum } from '../src/index.ts';
import { SMALL } from './cluster.ts';

/** A client's request. */
export interface RegisterOp {
  readonly f: 'read' | 'write' | 'delete' | 'move';
  readonly key: string;
  readonly value: string;
}

const IDS = ['n1', 'n2', 'n3'];

export function registerSystem({
  name = 'quorum-linearizable',
  change = (protocol: Protocol<QuorumTypes>) => protocol,
  deletes = false,
} = {}): System<QuorumTypes, RegisterOp> {
  const cluster = { cluster: 'sim', nodes: IDS.map((id) => ({ id })), prefixes: { '': 'linearizable' } } as const;
  return {
    name,
    protocol: change(quorum(cluster)),
    nodes: IDS,
    options: (id, { disk }) => ({ ...SMALL, incarnation: disk, seed: IDS.indexOf(id) }),
    workload: deletes ? withDeletions : workload,
  };
}

export const workload: Workload<QuorumTypes, RegisterOp> = {
  next: (random, client, count) => ({
    f: below(random, 3) === 0 ? 'write' : 'read',
    // With fewer keys, the linearizability check becomes slow.
    key: `${below(random, 8)}`,
    value: `${client}.${count}`,
  }),
  describe: ({ f, key, value }) => (f === 'write' ? { f, key, value } : { f, key }),
  input: ({ f, key, value }, ref) =>
    f === 'read'
      ? { type: 'get', ref, key, r: 1 }
      : {
          type: 'put',
          ref,
          key,
          value: f === 'delete' ? null : new TextEncoder().encode(value),
          context: [],
          timeMs: 0,
          w: 1,
          standIns: true,
        },
  outcome({ value }, answer) {
    if (answer.outcome === 'found') {
      const [found] = answer.values;
      return { type: 'ok', value: found === undefined ? null : new TextDecoder().decode(found) };
    }
    if (answer.outcome === 'stored') return { type: 'ok', value };
    return { type: answer.outcome === 'unknown' ? 'info' : 'fail' };
  },
};

export const withDeletions: Workload<QuorumTypes, RegisterOp> = {
  ...workload,
  next(random, client, count, isPeaceful) {
    const op = workload.next(random, client, count, isPeaceful);
    return op.f === 'write' && below(random, 2) === 0 ? { ...op, f: 'delete' } : op;
  },
};

export const judge = (history: readonly HistoryEvent[]): Judgement =>
  linearizable(
    history.filter(({ f }) => f !== 'move'),
    keyValue,
  );

/** A deliberately broken protocol: a read responds without writing back to a majority (Q4). */
export const hurried = (protocol: Protocol<QuorumTypes>): Protocol<QuorumTypes> => ({
  ...protocol,
  recover(options, recovery, records, now) {
    const { core, outputs } = protocol.recover(options, recovery, records, now);
    return { core: new Hurried(core as QuorumCore), outputs };
  },
});

class Hurried implements CoreOf<QuorumTypes> {
  readonly inner: QuorumCore;

  constructor(inner: QuorumCore) {
    this.inner = inner;
  }

  step(input: Input<QuorumTypes>, now: number): Output<QuorumTypes>[] {
    const all: Output<QuorumTypes>[] = [];
    const later: Output<QuorumTypes>[] = [];
    for (const output of this.inner.step(input, now)) {
      const message = output.type === 'send' ? output.message : null;
      const ticket = message?.type === 'store' ? message.ticket : null;
      if (ticket === null || this.inner.state.requests.get(ticket.number)?.kind !== 'get') {
        all.push(output);
        continue;
      }
      for (const from of (output as { to: readonly string[] }).to)
        later.push(
          ...this.step(
            { type: 'receive', from, message: { type: 'stored', ticket, newer: null, at: message!.at } },
            now,
          ),
        );
    }
    return [...all, ...later];
  }

  deadline(): number | null {
    return this.inner.deadline();
  }

  clone(): this {
    return new Hurried(this.inner.clone()) as this;
  }

  fingerprint(now: number, rename?: Rename): string {
    return this.inner.fingerprint(now, rename);
  }
}
