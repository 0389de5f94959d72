/**
 * Client workload for Multi-Paxos simulations: reads, writes and compare-and-sets on registers, and session commands
 * with tokens, each sent twice. Sessions are opened in advance, because simulated requests cannot depend on earlier
 * responses.
 */
import { keyValue, linearizable } from '@dsys/check';
import { below, type Entry } from '@dsys/core';
import {
  decodeResult,
  encodeCommand,
  type SessionMachine,
  type SynchronousMachine,
  sessionMachine,
} from '@dsys/core/sessions';
import type { HistoryEvent, Judgement, Machine, Workload } from '@dsys/sim';
import type { MultiPaxosTypes } from '../src/index.ts';

/** Values are `1..255`; 0 stands for none. */
export type Op =
  | { readonly f: 'read'; readonly key: number }
  | { readonly f: 'write'; readonly key: number; readonly value: number }
  | { readonly f: 'cas'; readonly key: number; readonly from: number; readonly to: number }
  | { readonly f: 'add'; readonly session: number; readonly sequence: number };

const KEYS = 6;
const SESSIONS = 8;
/** Few enough values that a `cas` sometimes succeeds. */
const VALUES = 12;

/** The values of all keys, followed by the last token of each session. */
class Registers implements SynchronousMachine {
  values: Uint16Array = new Uint16Array(KEYS + SESSIONS + 1);

  apply(entries: readonly Entry[]): Uint8Array[] {
    return entries.map(({ bytes: [at = 0, value = 0, other] }) => {
      const isEqual = at >= KEYS || other === undefined || this.values[at] === other;
      const next = at < KEYS ? value : (value << 8) | other!;
      // Throwing fails the simulation run.
      if (at >= KEYS && this.values[at] === next) throw new Error(`token ${next} was applied twice`);
      if (isEqual) this.values[at] = next;
      return Uint8Array.of(isEqual ? 1 : 0);
    });
  }

  snapshot(): Uint8Array {
    return new Uint8Array(this.values.slice().buffer);
  }

  restore(bytes: Uint8Array): void {
    this.values = new Uint16Array(bytes.slice().buffer);
  }

  clone(): Registers {
    return Object.assign(new Registers(), { values: this.values.slice() });
  }

  fingerprint(): string {
    return this.values.join();
  }
}

/** An empty store with all sessions open. */
export function store(): Machine {
  const machine = sessionMachine(new Registers());
  const bytes = encodeCommand({ type: 'open' });
  machine.apply(Array.from({ length: SESSIONS }, (_, i) => ({ index: i + 1, timeMs: 0, bytes })));
  return machine;
}

const valueIn = (machine: Machine, key: number): number | null =>
  (machine as SessionMachine<Registers>).machine.values[key] || null;

function bytesOf(op: Exclude<Op, { f: 'read' }>): Uint8Array {
  if (op.f === 'write') return Uint8Array.of(op.key, op.value);
  if (op.f === 'cas') return Uint8Array.of(op.key, op.to, op.from);
  const { session, sequence } = op;
  const payload = Uint8Array.of(KEYS + session, sequence >> 8, sequence & 255);
  return encodeCommand({ type: 'command', session, sequence, firstUnanswered: Math.max(1, sequence - 8), payload });
}

export const workload: Workload<MultiPaxosTypes, Op> = {
  next(random, client, count) {
    const place = client % SESSIONS;
    // The second request of a pair repeats the first, whatever its outcome.
    const pair = count >> 1;
    if ((pair + place) % 4 === 0) return { f: 'add', session: place + 1, sequence: pair + 1 };
    const key = below(random, KEYS);
    const kind = below(random, 10);
    if (kind < 5) return { f: 'read', key };
    const value = 1 + below(random, VALUES);
    return kind < 7 ? { f: 'cas', key, from: 1 + below(random, VALUES), to: value } : { f: 'write', key, value };
  },
  describe(op) {
    if (op.f === 'add') return { f: 'add', key: `${op.session}.${op.sequence}` };
    const value = op.f === 'read' ? undefined : op.f === 'write' ? op.value : [op.from, op.to];
    return { f: op.f, key: `${op.key}`, value };
  },
  input: (op, ref) =>
    op.f === 'read' ? { type: 'read', ref } : { type: 'propose', commands: [{ ref, bytes: bytesOf(op) }] },
  outcome(op, answer, machine) {
    if (answer.outcome === 'readable') return { type: 'ok', value: op.f === 'read' ? valueIn(machine, op.key) : null };
    if (answer.outcome !== 'applied') return { type: answer.outcome === 'unknown' ? 'info' : 'fail' };
    if (op.f === 'write') return { type: 'ok', value: op.value };
    if (op.f === 'cas') return { type: 'ok', value: answer.result[0] === 1 ? [op.from, op.to] : false };
    return { type: decodeResult(answer.result).outcome === 'applied' ? 'ok' : 'fail' };
  },
};

/** Checks each register for linearizability. The state machine checks the tokens. */
export const judge = (history: readonly HistoryEvent[]): Judgement =>
  linearizable(
    history.filter(({ f }) => f !== 'add'),
    keyValue,
  );
