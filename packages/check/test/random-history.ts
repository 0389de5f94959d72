import { below, chance, pick, type Random } from '@dsys/core';
import type { HistoryEvent } from '../src/index.js';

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
