/** Five small protocols, each in a correct and a buggy version, and their simulation options. */
import type { SimulateOptions, System } from '../../src/index.ts';
import { lock, lockByClock } from './lock.ts';
import { paxos, paxosWithoutPromise } from './paxos.ts';
import type { PlainWords } from './plain.ts';
import { primaryBackup, primaryBackupHasty } from './primary-backup.ts';
import { register, registerWithoutOverlap } from './register.ts';
import { twoPhase, twoPhaseForgetful } from './two-phase.ts';

export const RIGHT: readonly System<PlainWords>[] = [lock, primaryBackup, paxos, register, twoPhase];
export const BROKEN: readonly System<PlainWords>[] = [
  lockByClock,
  primaryBackupHasty,
  paxosWithoutPromise,
  registerWithoutOverlap,
  twoPhaseForgetful,
];

/** None of them retries a write that failed on a full disk. */
export const HOW_RUN: Omit<SimulateOptions, 'seed'> = { scaleUs: 100_000, tolerated: { fullDisk: false } };

/** The same options, for shorter runs. */
export const OPTIONS: Omit<SimulateOptions, 'seed'> = {
  ...HOW_RUN,
  operations: 60,
  maxUs: 4_000_000,
  recoveryUs: 500_000,
  clients: 8,
};
