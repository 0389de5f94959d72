import { below, chance, pick, type Random } from '@dsys/core';
import { type HistoryEvent, ILLEGAL, keyValue, type Operation } from '../src/index.ts';

/** The ingredients of a random history. */
export interface Shape {
  readonly processes: number;
  readonly operations: number;
  /** The operations, with generators for their inputs and for outputs that are often wrong. */
  readonly draw: (random: Random) => { f: string; input?: unknown; output: unknown };
}

/** Generates a small history of concurrent operations with random results. It may or may not be linearizable. */
export function randomHistory(random: Random, { processes, operations, draw }: Shape): HistoryEvent[] {
  const events: HistoryEvent[] = [];
  const open = new Map<number, { f: string; input?: unknown; output: unknown }>();
  let pending = 0;
  while (pending < operations || open.size > 0) {
    const idle = Array.from({ length: processes }, (_, i) => i).filter((i) => !open.has(i));
    if (pending < operations && idle.length > 0 && (open.size === 0 || chance(random, 0.5))) {
      const process = pick(random, idle);
      const call = draw(random);
      open.set(process, call);
      pending++;
      events.push({ process, type: 'invoke', f: call.f, value: call.input });
      continue;
    }
    const process = pick(random, [...open.keys()]);
    const { f, input, output } = open.get(process)!;
    open.delete(process);
    const fate = below(random, 10);
    if (fate === 0) events.push({ process, type: 'info', f, value: input });
    else if (fate === 1) events.push({ process, type: 'fail', f, value: input });
    else events.push({ process, type: 'ok', f, value: output });
  }
  return events;
}

/** The clients of a correct store. */
export interface Workload {
  readonly processes: number;
  readonly operations: number;
  readonly draw: (random: Random) => { f: string; value?: unknown };
  /** The share of operations that take effect, but end with `info`. */
  readonly lostShare?: number;
}

/** Generates a linearizable history of one key of a `keyValue` store. A `cas` that does not match ends with `fail`. */
export function correctHistory(
  random: Random,
  { processes, operations, draw, lostShare = 0 }: Workload,
): HistoryEvent[] {
  const events: HistoryEvent[] = [];
  const running = new Map<number, HistoryEvent>();
  let state: unknown = null;
  for (let started = 0; started < operations || running.size > 0;) {
    const process = below(random, processes);
    const event = running.get(process);
    if (event === undefined) {
      if (started === operations) continue;
      started++;
      const call: HistoryEvent = { process, type: 'invoke', ...draw(random) };
      running.set(process, call);
      events.push(call);
    } else if (event.type === 'invoke') {
      const next = keyValue.step(state, { f: event.f, input: event.value } as Operation);
      if (next !== ILLEGAL) state = next;
      const type = next === ILLEGAL ? 'fail' : chance(random, lostShare) ? 'info' : 'ok';
      running.set(process, { ...event, type, value: event.f === 'read' ? state : event.value });
    } else {
      events.push(event);
      running.delete(process);
    }
  }
  return events;
}

/** Returns the history of one process that completes these calls. */
export const sequentialHistory = (calls: readonly { f: string; input?: unknown; output?: unknown }[]): HistoryEvent[] =>
  calls.flatMap(({ f, input, output = input }): HistoryEvent[] => [
    { process: 0, type: 'invoke', f, value: input },
    { process: 0, type: 'ok', f, value: output },
  ]);
