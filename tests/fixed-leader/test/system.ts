/**
 * The simulation definition. Clients read and write registers, and add tokens through sessions, sending each add twice.
 */
import { keyValue, linearizable } from '@dsys/check';
import { below, type Entry } from '@dsys/core';
import { decodeResult, encodeCommand, type SessionMachine, sessionMachine } from '@dsys/core/sessions';
import { unwrapCore } from '@dsys/core/testing';
import type { HistoryEvent, Judgement, Machine, Monitor, System, World } from '@dsys/sim';
import type { FixedLeaderCore } from '../src/core.ts';
import { fixedLeader } from '../src/core.ts';
import type { FixedLeaderWords } from '../src/types.ts';

export type Op =
  | { readonly f: 'write'; readonly key: number; readonly value: number }
  | { readonly f: 'read'; readonly key: number }
  | { readonly f: 'add'; readonly session: number; readonly sequence: number };

const KEYS = 4;
const SESSIONS = 8;

/** Registers, followed by each session's last token. A duplicate token throws, which fails the run. */
class Registers implements Machine {
  values: Uint8Array = new Uint8Array(KEYS + SESSIONS + 1);

  apply(entries: readonly Entry[]): Uint8Array[] {
    return entries.map(({ bytes: [at = 0, value = 0] }) => {
      if (at >= KEYS && this.values[at] === value) throw new Error(`token ${value} was applied twice`);
      this.values[at] = value;
      return Uint8Array.of(value);
    });
  }

  snapshot(): Uint8Array {
    return this.values.slice();
  }

  restore(bytes: Uint8Array): void {
    this.values = bytes.slice();
  }

  clone(): Registers {
    return Object.assign(new Registers(), { values: this.values.slice() });
  }

  fingerprint(): string {
    return this.values.join();
  }
}

/** All sessions are open before the log begins. */
function machine(): Machine {
  const all = sessionMachine(new Registers());
  const bytes = encodeCommand({ type: 'open' });
  all.apply(Array.from({ length: SESSIONS }, (_, i) => ({ index: i + 1, timeMs: 0, bytes })));
  return all;
}

const valueIn = (of: Machine, key: number): number | null =>
  (of as SessionMachine<Registers>).machine.values[key] || null;

const bytesOf = (op: Op & { f: 'write' | 'add' }): Uint8Array => {
  if (op.f === 'write') return Uint8Array.of(op.key, op.value);
  const { session, sequence } = op;
  const payload = Uint8Array.of(KEYS + session, sequence & 255);
  return encodeCommand({ type: 'command', session, sequence, firstUnanswered: Math.max(1, sequence - 4), payload });
};

/** State Machine Safety (Raft, Figure 3), which every replicated log promises. */
export const oneLog: Monitor<FixedLeaderWords, readonly string[]> = {
  name: 'an index is the same entry on every node',
  init: [],
  sometimes: ['an entry is applied', 'a snapshot is installed'],
  observe(log, event, report) {
    if (event.type !== 'stepped') return log;
    let known = log;
    for (const output of event.outputs) {
      if (output.type === 'install') report.sometimes('a snapshot is installed');
      if (output.type !== 'apply') continue;
      report.sometimes('an entry is applied');
      for (const { index, bytes } of output.entries) {
        const text = bytes.join();
        if (known[index] === undefined) known = Object.assign([...known], { [index]: text });
        else if (known[index] !== text)
          report.broken(`Entry ${index} was ${known[index]}, and is ${text} at ${event.node}.`);
      }
    }
    return known;
  },
};

export const system: System<FixedLeaderWords, Op> = {
  name: 'fixed-leader',
  protocol: fixedLeader,
  nodes: ['n1', 'n2', 'n3'],
  options: () => ({ cluster: 'world', nodes: ['n1', 'n2', 'n3'], leader: 'n1', snapshotAfter: 20 }),
  machine,
  monitors: [oneLog],
  workload: {
    next(random, client, count) {
      // The second of a pair repeats the command, regardless of the first outcome.
      const pair = count >> 1;
      if (pair % 3 === 0) return { f: 'add', session: 1 + (client % SESSIONS), sequence: pair + 1 };
      const key = below(random, KEYS);
      return below(random, 2) === 0 ? { f: 'read', key } : { f: 'write', key, value: 1 + below(random, 255) };
    },
    describe: (op) =>
      op.f === 'add' ? { f: 'add', key: `${op.session}.${op.sequence}` } : { ...op, key: `${op.key}` },
    input: (op, ref) =>
      op.f === 'read' ? { type: 'read', ref } : { type: 'propose', commands: [{ ref, bytes: bytesOf(op) }] },
    outcome(op, answer, of) {
      if (answer.outcome === 'readable') return { type: 'ok', value: op.f === 'read' ? valueIn(of, op.key) : null };
      if (answer.outcome !== 'applied') return { type: answer.outcome === 'unknown' ? 'info' : 'fail' };
      if (op.f !== 'add') return { type: 'ok', value: op.f === 'write' ? op.value : null };
      const said = decodeResult(answer.result);
      return said.outcome === 'applied' ? { type: 'ok', value: said.result.join() } : { type: 'fail' };
    },
  },
  checkAfterRecovery(world) {
    const applied = statesOf(world).map(({ appliedIndex }) => appliedIndex);
    const behind = Math.max(...applied) - Math.min(...applied);
    return behind < 100 ? null : `a node is ${behind} entries behind`;
  },
};

export const statesOf = (world: World<FixedLeaderWords, Op>): FixedLeaderCore['state'][] =>
  [...world.nodes.values()].flatMap(({ executor }) =>
    executor ? [(unwrapCore(executor.core) as FixedLeaderCore).state] : [],
  );

export const judge = (history: readonly HistoryEvent[]): Judgement =>
  linearizable(
    history.filter(({ f }) => f !== 'add'),
    keyValue,
  );
