/** A pause of a process, such as a long garbage collection, must not pass for a slow link. */
import { seededRandom } from '@dsys/core';
import { ManualClock } from '@dsys/core/driver';
import * as paxos from '@dsys/paxos/service-testing';
import * as raft from '@dsys/raft/service-testing';
import { memoryNetwork } from '@dsys/transport';
import { openMemory } from '@dsys/wal';
import { describe, expect, onTestFinished, test } from 'vitest';
import { IDS, virtualTime } from './virtual-cluster.ts';

type Task = () => void;
type Side = 'sender' | 'receiver';

const TRANSPORTS = {
  nothing: {},
  fragments: { onLinkActivity: () => () => undefined },
  'every read': { onLinkActivity: () => () => undefined, reportsEveryRead: true },
};

/** Pauses one side of a large call `count` times, then freezes the leader, and returns how long the next call takes. */
async function failoverMs({ replicateIn }: typeof raft, reports: keyof typeof TRANSPORTS, side: Side, count: number) {
  const clock = new ManualClock();
  const { run, advance } = virtualTime(clock, []);
  const network = memoryNetwork();
  const paused = new Map<string, Task[]>();
  let pausesAtLargeFrame: string | null = null;

  const runOn = (id: string, task: Task) => void (paused.get(id)?.push(task) ?? task());
  function resume() {
    const tasks = [...paused.values()].flat();
    paused.clear();
    for (const task of tasks) task();
  }

  function start(id: string, i: number) {
    const own = network.join(id);
    function schedule(register: (task: Task) => Task, task: Task) {
      let isCancelled = false;
      const cancel = register(() => runOn(id, () => isCancelled || task()));
      return () => {
        isCancelled = true;
        cancel();
      };
    }

    const transport: typeof own = {
      ...TRANSPORTS[reports],
      self: id,
      maxFrameBytes: own.maxFrameBytes,
      send(to, frame) {
        if (frame.length > 50_000 && pausesAtLargeFrame !== null) {
          paused.set(pausesAtLargeFrame, []);
          pausesAtLargeFrame = null;
        }
        runOn(id, () => own.send(to, frame));
        return 'queued';
      },
      receive: (onFrame) => own.receive((from, frame) => runOn(id, () => onFrame(from, frame))),
      writable: async () => undefined,
      close: () => own.close(),
    };
    const pausable = {
      now: () => clock.now(),
      wakeAfter: (ms: number, task: Task) => schedule((wake) => clock.wakeAfter(ms, wake), task),
      nextTurn: (task: Task) => schedule((turn) => clock.nextTurn(turn), task),
    };
    return replicateIn(
      { id, transport, storage: openMemory(), clock: pausable, random: seededRandom(i + 1) },
      {
        state: {},
        commands: { put: (_state, bytes: Uint8Array) => bytes.length },
        // A pause during a flush also causes a backoff for the disk, which would add to the time that is measured.
        nodeOptions: { maxDiskBackoffMs: 0 },
      },
    );
  }

  const members = await run(Promise.all(IDS.map(start)));
  onTestFinished(async () => {
    resume();
    await run(Promise.all(members.map((member) => member.close())));
  });
  const leader = () => members.find(({ id, leader }) => id === leader)!;
  const follower = () => members.find((member) => member !== leader())!;

  for (let i = 0; i < count; i++) {
    pausesAtLargeFrame = side === 'sender' ? leader().id : follower().id;
    // The leader does not wait for the result, because its retry would be a prompt frame that ends any backoff.
    const call = leader().with({ timeoutMs: 1_000 }).call.put(new Uint8Array(100_000));
    call.catch(() => undefined);
    await advance(1_500);
    expect(paused.size).toBe(1);
    resume();
    await advance(1_000);
  }

  const [survivor, sinceMs] = [follower(), clock.now()];
  paused.set(leader().id, []);
  await run(survivor.call.put(new Uint8Array(1)));
  return clock.now() - sinceMs;
}

describe.each([
  ['Raft', raft],
  ['Multi-Paxos', paxos as unknown as typeof raft],
])('%s fails over within two election timeouts', (_, protocol) => {
  test.each([
    [1, 'sender', 'nothing'],
    [1, 'sender', 'fragments'],
    [3, 'sender', 'every read'],
    [3, 'receiver', 'nothing'],
    [3, 'receiver', 'fragments'],
    [3, 'receiver', 'every read'],
  ] as const)('after %i pauses of the %s, if the transport reports %s', async (count, side, reports) => {
    expect(await failoverMs(protocol, reports, side, count)).toBeLessThan(1_200);
  });
});
