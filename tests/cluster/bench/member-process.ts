/** One member of a benchmark's cluster. It also generates the load, as an application that embeds a member does. */
import { setTimeout as sleep } from 'node:timers/promises';
import { SERVICES, type Setup } from './services.ts';

const [service, json] = process.argv.slice(2) as [string, string];
const running = await SERVICES[service]!(JSON.parse(json) as Setup);
/** Arrivals are spread over turns of the event loop, as requests from sockets are. */
const MAX_ARRIVALS_PER_TURN = 4_000;
let call: (i: number) => Promise<unknown>;
let next = 0;

const jobs = {
  async connect() {
    call = await running.caller();
  },
  async transferLeadership(to: string) {
    for (const node of running.nodes) if (node.status().role === 'leader') await node.transferLeadership(to);
  },
  term: async () => running.nodes.reduce((sum, node) => sum + node.status().term, 0),
  async cpuUs(): Promise<number> {
    const { user, system } = process.cpuUsage();
    return user + system;
  },

  /** Each caller waits for its result before its next call. */
  async closedLoop(callers: number, seconds: number) {
    const [first, startMs] = [next, performance.now()];
    const caller = async (): Promise<void> => {
      while (performance.now() < startMs + 1_000 * seconds) await call(next++);
    };
    await Promise.all(Array.from({ length: callers }, caller));
    const calls = next - first;
    return { calls, perSecond: (1_000 * calls) / (performance.now() - startMs) };
  },

  /** Starts calls at a fixed rate, whether or not earlier ones have finished, and then waits for the backlog. */
  async openLoop(perSecond: number, seconds: number) {
    const lockLost = await running.lock?.();
    const errors: Record<string, number> = {};
    let [started, succeeded, failed] = [0, 0, 0];
    const onSuccess = () => succeeded++;
    const onError = ({ code }: { code: string }) => {
      failed++;
      errors[code] = (errors[code] ?? 0) + 1;
    };
    const startMs = performance.now();
    const elapsed = (): number => (performance.now() - startMs) / 1_000;
    while (elapsed() < seconds) {
      const due = Math.floor(perSecond * elapsed()) - started;
      const count = Math.min(due, MAX_ARRIVALS_PER_TURN);
      for (let i = 0; i < count; i++) call(next++).then(onSuccess, onError);
      started += count;
      await (count < due ? new Promise(setImmediate) : sleep(1));
    }
    const rates = { offered: started / elapsed(), goodput: succeeded / elapsed() };
    while (succeeded + failed < started) await sleep(10);
    return { ...rates, errors, drainSeconds: elapsed() - seconds, isLockLost: lockLost?.aborted ?? false };
  },
};

export type Jobs = typeof jobs;

process.on('message', async ([name, ...args]: [keyof Jobs, ...unknown[]]) => {
  process.send!({ result: await (jobs[name] as (...args: unknown[]) => Promise<unknown>)(...args) });
});
process.on('disconnect', () => process.exit(0));
process.send!({});
