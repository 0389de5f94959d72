/** Checks linearizability on three processes with TCP and file storage while killing them. */
import type { ChildProcess } from 'node:child_process';
import { type HistoryEvent, keyValue, linearizable } from '@dsys/check';
import { below, seededRandom } from '@dsys/core';
import { expect, test } from 'vitest';
import { IDS, nodeProcesses } from '../processes.ts';
import type { Asked, Told } from './node-process.ts';

const CLIENTS = 6;
const KILLS = 6;
const ANSWERS_BETWEEN_KILLS = 100;
/** Allows for nine process starts from source on a busy machine. */
const LIMIT_MS = 600_000;

/** A process and its pending requests. */
interface Running {
  readonly child: ChildProcess;
  readonly waiting: Map<number, (told: Told | null) => void>;
}

const running = new Map<string, Running>();

/** Adds a process to `running`, and waits until it is ready. */
async function connect(id: string, child: ChildProcess): Promise<void> {
  const waiting: Running['waiting'] = new Map();
  const isReady = new Promise<void>((resolve, reject) => {
    child.on('message', (told: 'ready' | Told) => {
      if (told === 'ready') return resolve();
      waiting.get(told.number)?.(told);
      waiting.delete(told.number);
    });
    child.on('exit', (code, signal) => {
      reject(new Error(`${id} has ended with ${code ?? signal}`));
      for (const answer of waiting.values()) answer(null);
    });
  });
  running.set(id, { child, waiting });
  await isReady;
}

test('registers are linearizable, whichever process is killed', { timeout: LIMIT_MS }, async () => {
  const processes = await nodeProcesses(import.meta.dirname);
  await Promise.all(IDS.map((id) => connect(id, processes.start(id))));

  const random = seededRandom(1);
  const history: HistoryEvent[] = [];
  let [number, answered, isOver] = [0, 0, false];
  let onAnswered: () => void = () => undefined;
  /** Sends a request to a running node. Resolves with `null` if the node is killed first. */
  const ask = (asked: Omit<Asked, 'number'>): Promise<Told | null> => {
    const ids = [...running.keys()];
    const { child, waiting } = running.get(ids[below(random, ids.length)]!)!;
    const own = ++number;
    return new Promise((resolve) => {
      waiting.set(own, resolve);
      child.send({ ...asked, number: own });
    });
  };
  const client = async (name: number): Promise<void> => {
    for (let count = 0; !isOver; count++) {
      const key = `${Math.floor(count / 20)}.${below(random, 2)}`;
      const f = (['read', 'read', 'write', 'cas', 'append'] as const)[below(random, 5)]!;
      const value = f === 'append' ? `${name}.${count};` : `v${below(random, 3)}`;
      const expected = `v${below(random, 3)}`;
      const process = `${name}.${count}`;
      const shown = f === 'read' ? undefined : f === 'cas' ? [expected, value] : value;
      history.push({ process, type: 'invoke', f, key, value: shown });
      const told = await ask({ f, key, value, expected });
      if (told === null || told.outcome === 'unknown') history.push({ process, type: 'info', f, key, value: shown });
      else if (told.outcome === 'applied')
        history.push({ process, type: 'ok', f, key, value: f === 'read' ? told.value : shown });
      else if (told.outcome === 'refused') history.push({ process, type: 'ok', f, key, value: false });
      else history.push({ process, type: 'fail', f, key, value: shown });
      if (told?.outcome !== 'applied' && told?.outcome !== 'refused') continue;
      answered++;
      onAnswered();
    }
  };
  const clients = Array.from({ length: CLIENTS }, (_, name) => client(name));
  const until = (count: number) =>
    new Promise<void>((resolve) => {
      onAnswered = () => answered >= count && resolve();
    });
  for (let i = 0; i < KILLS; i++) {
    await until(answered + ANSWERS_BETWEEN_KILLS);
    const victim = IDS[i % IDS.length]!;
    running.delete(victim);
    await processes.kill(victim);
    await until(answered + ANSWERS_BETWEEN_KILLS); // The other two stay available.
    await connect(victim, processes.start(victim));
  }
  isOver = true;
  await Promise.all(clients);
  expect(answered).toBeGreaterThan(2 * KILLS * ANSWERS_BETWEEN_KILLS);
  expect(linearizable(history, keyValue).verdict).toBe('ok');
});
