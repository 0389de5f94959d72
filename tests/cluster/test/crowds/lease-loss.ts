/** Measures the share of a follower's leases that a fault costs, in virtual time. */
import { unit } from '@dsys/core';
import type { KvMember, Lease } from '@dsys/kv';
import { connectKv } from '@dsys/kv/etcd-client';
import { serveEtcd } from '@dsys/kv/etcd-server';
import { openKvIn } from '@dsys/kv/testing';
import { WideArea } from '@dsys/scenario-kit/wide-area';

/** The default time to live. */
export const TTL_MS = 10_000;
export const INTERVAL_MS = TTL_MS / 3;
const MEMBERS = ['n1', 'n2', 'n3'];
const options = { log() {} };

export interface Row {
  /** A former leader has seen very fast answers, because its peers were near at the time. */
  readonly holder: 'a follower' | 'a former leader' | 'connectKv';
  readonly leases: number;
  readonly roundTripMs: number;
}

/** Resolves once every lease is either lost or out of danger. */
export type Fault = (area: WideArea, follower: KvMember) => Promise<void>;

export const cutOffFor =
  (outageMs: number): Fault =>
  async (area, { id }) => {
    area.isLost = (from, to) => from === id || to === id;
    await area.sleep(outageMs);
    area.isLost = () => false;
    await area.sleep(TTL_MS + INTERVAL_MS - outageMs);
  };

/** Delays the frames from the follower. The leader's heartbeats stay on time, so there is no election. */
export const answersAfter =
  (delayMs: number): Fault =>
  (area, { id }) => {
    const { roundTripMs } = area;
    area.roundTripMs = (from, to) => (from === id ? 2 * delayMs : roundTripMs(from, to));
    return area.sleep(2 * TTL_MS);
  };

export function shareLost({ holder, leases, roundTripMs }: Row, fault: Fault, seed: number): Promise<number> {
  const area = new WideArea(holder === 'a former leader' ? 2 : roundTripMs, seed);

  async function script(): Promise<number> {
    const members = await Promise.all(MEMBERS.map((id) => openKvIn(area.machine(id), options)));
    await area.sleep(2_000);
    const leader = members.find((member) => member.leader === member.id)!;
    let follower = members.find((member) => member !== leader)!;

    if (holder === 'a former leader') {
      await leader.backend.renewLease((await leader.lease()).id);
      await leader.transferLeadership(follower.id);
      follower = leader;
      area.roundTripMs = () => roundTripMs;
    }

    const server = holder === 'connectKv' ? await serveEtcd(follower, { listen: '127.0.0.1:0' }) : null;
    const client = server && (await connectKv({ ...options, endpoints: server.url }));
    const grant = (_: unknown, i: number): Promise<Lease> =>
      area.sleep((INTERVAL_MS * i) / leases).then(() => (client ?? follower).lease());
    const held = await Promise.all(Array.from({ length: leases }, grant));
    await area.sleep(1_000);

    await fault(area, follower);
    const lost = held.filter(({ signal }) => signal.aborted).length;
    await client?.close({ drainTimeoutMs: 0 });
    await server?.close();
    return lost / leases;
  }

  return holder === 'connectKv' ? runWithSockets(area, script) : area.run(script);
}

/** Puts the global timers on the virtual clock, and gives loopback sockets several turns of the event loop per step. */
export async function runWithSockets<T>(area: WideArea, script: () => Promise<T>): Promise<T> {
  const timers = (repeats: boolean) => (task, ms: number, argument?: unknown) => {
    const start = () =>
      area.clock.wakeAfter(ms, () => {
        if (repeats) timer.close = start();
        task(argument);
      });
    const timer = { close: start(), ref: () => timer, unref: () => timer };
    return timer;
  };

  const clear = (timer) => timer?.close();
  const [real, now] = [{ setTimeout, setInterval, clearTimeout, clearInterval }, performance.now];
  const virtual = { setTimeout: timers(false), setInterval: timers(true), clearTimeout: clear, clearInterval: clear };
  Object.assign(globalThis, virtual);
  const { random } = Math;
  performance.now = () => area.now;
  Math.random = () => unit(area.random);

  try {
    let isDone = false;
    const result = script().finally(() => (isDone = true));
    result.catch(() => undefined);
    while (!isDone) {
      await area.run(() => area.sleep(5));
      for (let turn = 0; turn < 8; turn++) await new Promise(setImmediate);
    }
    return await result;
  } finally {
    Object.assign(globalThis, real);
    performance.now = now;
    Math.random = random;
  }
}
