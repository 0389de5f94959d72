/**
 * The probes that end a seeded simulation. A twin would double a seed's cost, so fixed limits stand for it. Settling
 * is as expensive, so a cluster is probed as soon as it is healthy. Only if that fails does it settle for a second try.
 */
import { chance, pick } from '@dsys/core';
import { type Figures, regressions } from './figures.js';
import { isolate, Probes, SETTLE_MS, type Subject } from './probes.js';

/**
 * Warnings whose causes outlast the faults. The simulator resets no clock, a full store stays full, the first member
 * of a restored cluster keeps its options, and a repair is
 * reported until a restart.
 */
const LASTING_WARNINGS = ['clock-ahead', 'quota-exceeded', 'may-create-second-cluster', 'state-replaced'];
/** After the faults, each frame and each flush takes up to 10 ms. */
const STEADY: Figures = { health: [], readMs: 300, writeMs: 300 };
/** Two election timeouts of up to 700 ms allow for a split vote. A client first waits 2 s for the lost member. */
export const AFTER_LOSS: { readonly memberMs: number; readonly clientMs: number } = {
  memberMs: 1_700,
  clientMs: 3_000,
};

/**
 * Checks health, a read, a write and the loss of a member. Resolves with a description of what is wrong, or with null.
 *
 * @param afterLoss - The limits for writes after the loss, if the service needs others.
 * @param settleLonger - Waits for the end of a state that slows a failover for longer than `SETTLE_MS` by design.
 *   It delays only the failover of the second try.
 */
export async function problemAfterRecovery(
  subject: Subject,
  afterLoss: Figures = AFTER_LOSS,
  settleLonger?: () => Promise<unknown>,
): Promise<string | null> {
  const losesLeader = chance(subject.run.random, 0.7);
  const probes = new Probes(subject);
  const healthyMs = await probes.untilMs(() => probes.health(LASTING_WARNINGS).length === 0, SETTLE_MS);
  let problem = await probe(subject, losesLeader, afterLoss);

  if (problem !== null && healthyMs < SETTLE_MS) {
    await subject.clock.sleep(SETTLE_MS);
    problem = await probe(subject, losesLeader, afterLoss, settleLonger);
  }

  return problem && `The cluster is not back to normal after ${SETTLE_MS} ms without a fault: ${problem}.`;
}

async function probe(
  subject: Subject,
  losesLeader: boolean,
  afterLoss: Figures,
  beforeLoss?: () => Promise<unknown>,
): Promise<string | null> {
  const { run, members } = subject;
  const probes = new Probes(subject);
  const describe = (problems: string[]): string => problems.concat(probes.lastError ?? []).join('; ');

  const figures = {
    health: probes.health(LASTING_WARNINGS),
    readMs: await probes.readMs(),
    writeMs: await probes.writeMs(),
  };
  const steady = regressions(figures, STEADY);
  if (steady.length > 0) return describe(steady);

  if (beforeLoss !== undefined) await beforeLoss();
  const lost = losesLeader ? probes.leader() : pick(run.random, members);
  const heal = isolate(run, lost);
  const failover = regressions(await probes.writeWithout(lost), afterLoss);
  heal();
  return failover.length > 0 ? `without ${lost}, ${describe(failover)}` : null;
}
