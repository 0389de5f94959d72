/**
 * Many short runs of `raft-bootstrap.system.ts` that concentrate on start-up. Up to two of the three disks are emptied, and
 * stalled links deliver frames from disks that no longer exist. All appends go to one key, so any later read reveals a
 * lost write.
 */
import { chance, nextUint32 } from '@dsys/core';
import type { Profile, ServiceEnv, ServiceInvariant, SimulateOptions } from '@dsys/sim';
import { system as service } from './raft-bootstrap.system.ts';

export { judge } from './raft-bootstrap.system.ts';

const STALE = 'a starting node receives a frame from a disk that has been emptied';
const EARLY = 'a disk is emptied before any member is ready';
const TWO_DISKS = 'the disks of two members are emptied';
const SURVIVED = 'a write that was acknowledged before a disk was emptied is read afterwards';

/** Prefixes each frame with a random tag of the sending process, and notes the tags that arrive during start-up. */
async function start(env: ServiceEnv) {
  const { transport } = env;
  const tag = Uint8Array.from({ length: 3 }, () => nextUint32(env.random));
  let isStarting = true;
  env.note(env.boot === 1 ? 'new disk' : 'restart', tag.join());
  const member = await service.start({
    ...env,
    transport: {
      self: transport.self,
      maxFrameBytes: transport.maxFrameBytes - tag.length,
      send(to, frame, lane) {
        const tagged = new Uint8Array(tag.length + frame.length);
        tagged.set(tag);
        tagged.set(frame, tag.length);
        return transport.send(to, tagged, lane);
      },
      receive: (onFrame) =>
        transport.receive((from, frame) => {
          if (isStarting) env.note('frame', frame.subarray(0, tag.length).join());
          onFrame(from, frame.subarray(tag.length));
        }),
      writable: (to, lane) => transport.writable(to, lane),
      close: () => transport.close(),
    },
  });
  isStarting = false;
  return member;
}

interface Seen {
  /** The tags of the processes on each node's current disk. */
  readonly current: Readonly<Record<string, readonly unknown[]>>;
  readonly emptied: readonly string[];
  readonly stage: 'starting' | 'ready' | 'written' | 'emptied after a write';
}

const coverage: ServiceInvariant<unknown, Seen> = {
  name: 'the runs cover the hazards of start-up',
  init: { current: {}, emptied: [], stage: 'starting' },
  sometimes: [STALE, EARLY, TWO_DISKS, SURVIVED],
  observe(seen, event, report) {
    const { current, stage } = seen;
    if (event.type === 'started' && stage === 'starting') return { ...seen, stage: 'ready' };
    if (event.type === 'heard' && event.event.type === 'ok') {
      if (event.event.f === 'append' && stage === 'ready') return { ...seen, stage: 'written' };
      if (event.event.f === 'get' && stage === 'emptied after a write') report.sometimes(SURVIVED);
    }
    if (event.type !== 'noted') return seen;
    const { node, what, value } = event;
    if (what === 'frame' && !Object.values(current).some((tags) => tags.includes(value))) report.sometimes(STALE);
    if (what === 'restart') return { ...seen, current: { ...current, [node]: [...(current[node] ?? []), value] } };
    if (what !== 'new disk') return seen;
    const next = { ...seen, current: { ...current, [node]: [value] } };
    if (current[node] === undefined) return next;
    if (stage === 'starting') report.sometimes(EARLY);
    if (seen.emptied.some((other) => other !== node)) report.sometimes(TWO_DISKS);
    return { ...next, emptied: [...seen.emptied, node], stage: stage === 'written' ? 'emptied after a write' : stage };
  },
};

export const system: typeof service = {
  ...service,
  name: 'raft-startup',
  start,
  invariants: [...service.invariants!, coverage],
  workload: {
    ...service.workload!,
    next: (random, client, count, isPeaceful) =>
      chance(random, isPeaceful ? 0.3 : 0.8)
        ? { f: 'append', key: 'a', value: `${client}.${count} ` }
        : { f: 'get', key: 'a' },
  },
  // The runs are too short for every member to become ready, and a cluster that has lost two disks must wait forever.
  checkAfterRecovery: () => null,
};

const stalledLink: Profile['stalledLink'] = { everyUs: [50_000, 600_000], forUs: [50_000, 500_000], ofNode: true };
const wipes = (nodes: number, everyUs: readonly [number, number]): Partial<Profile> => ({
  wipe: { nodes, everyUs, forUs: [1_000, 50_000] },
});

export const minimumActivity = { acknowledged: 0, faultKinds: 1 };

export const options: Omit<SimulateOptions, 'seed'> = {
  scaleUs: 100_000,
  maxUs: 1_500_000,
  thinkUs: 200_000,
  recoveryThinkUs: 600_000,
  clientTimeoutUs: 1_500_000,
  clients: 1,
  recoveryUs: 1_800_000,
  tolerated: {
    wipe: 2,
    spacing: [500, 1_000],
    mixes: [
      wipes(1, [500_000, 1_400_000]),
      wipes(2, [400_000, 1_000_000]),
      { ...wipes(1, [50_000, 1_200_000]), stalledLink },
      { ...wipes(2, [20_000, 800_000]), stalledLink },
    ],
  },
};
