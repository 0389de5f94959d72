/**
 * The probes that end a seeded simulation. A twin would double a seed's cost, so fixed limits stand for it. Settling
 * is as expensive, so a cluster is probed as soon as it is healthy.
 *
 * A failover can cure the fault that made it slow, for example by replacing the leader. So it is measured only once,
 * unless the scenario has found a documented cause for a slow failover beforehand.
 */
import { chance, pick } from '@dsys/core';
import { type Figures, regressions } from './figures.ts';
import { isolate, Probes, SETTLE_MS, type Subject } from './probes.ts';

/** After the faults, each frame and each flush takes up to 10 ms. */
const STEADY: Figures = { health: [], readMs: 300, writeMs: 300 };
const MAX_ELECTION_TIMEOUT_MS = 700;
/** Two election timeouts allow for a split vote. A client first waits 2 s for the lost member. */
export const AFTER_LOSS: { readonly memberMs: number; readonly clientMs: number } = {
  memberMs: 1_700,
  clientMs: 3_000,
};

/** What a scenario's cluster may do by design. */
export interface Allowances {
  /** The limits for writes after the loss of a member. The default is `AFTER_LOSS`. */
  readonly afterLoss?: Figures | undefined;
  /** Whether a backoff is present that must end within `SETTLE_MS`. The probes wait for that end. */
  isSettling?(): boolean;
  /** Whether a state is present that slows a failover for longer. Only then does a slow failover get a second try. */
  slowsFailover?(): boolean;
  /** Waits for the end of that state, if `SETTLE_MS` is not enough. */
  settleLonger?(): Promise<unknown>;
}

/** Checks health, a read, a write and the loss of a member. Resolves with a description of what is wrong, or with null. */
export async function problemAfterRecovery(subject: Subject, allowances: Allowances = {}): Promise<string | null> {
  const probes = new Probes(subject);
  await probes.untilMs(() => probes.health().length === 0 && !allowances.isSettling?.(), SETTLE_MS);

  let problems = await probeCalls(subject, probes);
  if (problems.length === 0) problems = await probeFailover(subject, probes, allowances);
  if (problems.length === 0) return null;

  const description = problems.concat(probes.lastError ?? []).join('; ');
  return `The cluster is not back to normal after the faults: ${description}.`;
}

/** Calls that were only slow are repeated, because they may have queued behind the last calls of the workload. */
async function probeCalls(subject: Subject, probes: Probes): Promise<string[]> {
  const measure = async () => ({
    health: probes.health(),
    readMs: await probes.readMs(),
    writeMs: await probes.writeMs(),
  });

  const first = await measure();
  const problems = regressions(first, STEADY);
  if (problems.length === 0 || first.health.length > 0 || probes.lastError !== null) return problems;

  await subject.clock.sleep(SETTLE_MS);
  return regressions(await measure(), STEADY);
}

async function probeFailover(subject: Subject, probes: Probes, allowances: Allowances): Promise<string[]> {
  const { run, members, clock } = subject;
  const losesLeader = chance(run.random, 0.7);
  const loseMember = (): Promise<string[]> =>
    probeLoss(subject, probes, losesLeader ? probes.leader() : pick(run.random, members), allowances.afterLoss);

  const hasSecondTry = allowances.slowsFailover?.() ?? false;
  const problems = await loseMember();
  if (problems.length === 0 || !hasSecondTry) return problems;

  await clock.sleep(SETTLE_MS);
  await allowances.settleLonger?.();
  const ofCalls = await probeCalls(subject, probes);
  return ofCalls.length > 0 ? ofCalls : loseMember();
}

async function probeLoss(
  subject: Subject,
  probes: Probes,
  lost: string,
  limits: Figures = AFTER_LOSS,
): Promise<string[]> {
  const termBefore = probes.term();
  const heal = isolate(subject.run, lost);
  const { memberMs, clientMs } = await probes.writeWithout(lost);
  heal();

  // The limits allow for one split vote. A second one is rare, but it happens in a thousand seeds.
  const excusedMs = probes.term() - termBefore > 2 ? MAX_ELECTION_TIMEOUT_MS : 0;
  const figures = { memberMs: memberMs - excusedMs, clientMs: clientMs - excusedMs };
  return regressions(figures, limits).map((problem) => `without ${lost}, ${problem}`);
}
