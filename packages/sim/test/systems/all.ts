/** Five small protocols, each in a correct and a buggy version, and their simulation options. */
import type { SimulateOptions, System } from '../../src/index.js';
import { lock, lockByClock } from './lock.js';
import { paxos, paxosWithoutPromise } from './paxos.js';
import type { PlainWords } from './plain.js';
import { primaryBackup, primaryBackupHasty } from './primary-backup.js';
import { register, registerWithoutOverlap } from './register.js';
import { twoPhase, twoPhaseForgetful } from './two-phase.js';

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
