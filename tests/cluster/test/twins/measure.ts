/** Disturbs a cluster, lets it settle, and probes it with the callers that lived through the disturbance. */
import { below } from '@dsys/core';
import { type Figures, SMALL_BYTES } from '@dsys/scenario-kit/recovery';
import type { Disturbance, Roles } from './disturbances.ts';
import { inTestbed, type Service, type Testbed } from './testbed.ts';

export interface Conditions {
  readonly seed: number;
  /** Whether the transport reports unfinished frames, as TCP does. */
  readonly reportsActivity: boolean;
  /** Whether the cluster settles under load, or with no calls at all. */
  readonly isLoaded: boolean;
  readonly settleMs: number;
}

const LARGE_BYTES = 100_000;
const LOAD = { intervalMs: 200, calls: 40 };
const IDLE_SECONDS = 3;

/** A probe can cure what a later one would find, so the gentlest come first. */
export function measure(service: Service, disturbance: Disturbance, conditions: Conditions): Promise<Figures> {
  return inTestbed(service, { ...conditions, avoidingMember: disturbance.avoidingMember }, async (bed) => {
    const roles = await warmUp(bed);
    await disturb(bed, disturbance, roles);
    await settle(bed, conditions);

    const figures = await probeIdle(bed);
    const losses = [probeLeaderLoss, probeFollowerLoss];
    if (disturbance.isHiddenByFailover) losses.reverse();
    const order = disturbance.isHiddenByWrites ? [...losses, probeCalls] : [probeCalls, ...losses];
    for (const probe of order) Object.assign(figures, await probe(bed, roles));
    return { ...figures, largeWriteMs: await bed.probes.writeMs(LARGE_BYTES) };
  });
}

async function warmUp(bed: Testbed): Promise<Roles> {
  const { probes, members, clock, run } = bed;
  await probes.untilMs(() => probes.machines.every((id) => bed.process(id) !== undefined));
  for (const bytes of [SMALL_BYTES, LARGE_BYTES, SMALL_BYTES]) await probes.writeMs(bytes);
  await probes.slowestMs(members, (member) => member.snapshot?.());
  if (probes.lastError !== null) throw new Error(`The cluster did not start: ${probes.lastError}`);

  await clock.sleep(500 + below(run.random, 500));
  const leader = probes.leader();
  return { leader, follower: members.find((id) => id !== leader)! };
}

/** Large calls meet the start of the disturbance, because they are what the estimates of throughput learn from. */
async function disturb(bed: Testbed, { forMs, begin }: Disturbance, roles: Roles): Promise<void> {
  const end = begin(bed, roles);
  for (let ms = 0; ms < forMs; ms += 500) {
    void bed.probes.writeMs(ms === 0 ? LARGE_BYTES : SMALL_BYTES);
    await bed.clock.sleep(500);
  }
  await end();
}

async function settle(bed: Testbed, { isLoaded, settleMs }: Conditions): Promise<void> {
  if (!isLoaded) return bed.clock.sleep(settleMs);

  // The callers take turns, and none waits for its earlier calls.
  for (let turn = 0; turn < settleMs / LOAD.intervalMs; turn++) {
    const callers = bed.callers();
    void bed.burstMs(LOAD.calls, SMALL_BYTES, [callers[turn % callers.length]!]);
    await bed.clock.sleep(LOAD.intervalMs);
  }
}

async function probeIdle(bed: Testbed): Promise<Figures> {
  const { probes, deployed, logged } = bed;
  const settled = { health: probes.health(), work: deployed.status?.() ?? [] };
  const lineCount = logged.length;

  return {
    ...settled,
    idleBytes: await idleBytesPerSecond(bed),
    logged: logged.slice(lineCount),
  };
}

async function probeCalls(bed: Testbed): Promise<Figures> {
  const { probes } = bed;
  return {
    readMs: await probes.readMs(),
    writeMs: await probes.writeMs(),
    burstMs: await bed.burstMs(300, SMALL_BYTES),
  };
}

/** Takes the quietest second, because periodic work, such as a state check, is out of phase between twins. */
async function idleBytesPerSecond(bed: Testbed): Promise<number> {
  const counts: number[] = [];
  while (counts.length < IDLE_SECONDS) {
    const before = bed.sentBytes();
    await bed.clock.sleep(1_000);
    counts.push(bed.sentBytes() - before);
  }
  return Math.min(...counts);
}

async function probeLeaderLoss(bed: Testbed): Promise<Figures> {
  const { probes, deployed, run, clock } = bed;
  await deployed.beforeLoss?.(probes, clock);

  const leader = probes.leader();
  run.inject(`crash ${leader} 0`);
  const [{ memberMs, clientMs }, takeover] = await Promise.all([
    probes.writeWithout(leader, LARGE_BYTES),
    deployed.afterLoss?.(leader, probes),
  ]);

  run.inject(`restart ${leader}`);
  return { failoverMs: memberMs, clientFailoverMs: clientMs, ...takeover, restartMs: await readyMs(bed, leader) };
}

async function probeFollowerLoss(bed: Testbed, roles: Roles): Promise<Figures> {
  const { probes, members, run } = bed;
  // Without an undisturbed follower, the quorum needs the disturbed members.
  const followers = members.filter((id) => id !== probes.leader());
  const lost = followers.find((id) => !Object.values(roles).includes(id)) ?? followers[0]!;
  run.inject(`crash ${lost} 0`);
  const { memberMs, clientMs } = await probes.writeWithout(lost);

  run.inject(`${bed.service.needsDisk ? 'restart' : 'wipe'} ${lost}`);
  return { followerLossMs: memberMs, clientFollowerLossMs: clientMs, rejoinMs: await readyMs(bed, lost) };
}

const readyMs = (bed: Testbed, id: string): Promise<number> =>
  bed.probes.untilMs(() => bed.process(id)?.endpoint.health?.().ready === true);
