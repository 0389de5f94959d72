/** The applications and configurations of the clusters in `vectors/0.4.0/data`. */
import type { KvMember } from '@dsys/kv';
import { defineService } from '@dsys/raft/service';
import { addressesOf, keysAt, type Ledger, ledgerWith } from './clusters-0.1.0.ts';

/** A migration that is skipped, repeated or replayed at another index gives a different state. */
function migrate(old: Ledger): Ledger {
  const notes = new Map(old.notes).set(`migration ${old.notes.size}`, old.deposits.length);
  return { ...old, balance: 10 * old.balance, notes };
}

/** In state version n, a deposit of one cent adds n to the balance. */
const LEDGER_1 = defineService(ledgerWith(1));
export const LEDGER_2 = defineService({ ...ledgerWith(2), stateVersion: 2, previous: LEDGER_1, migrate });
export const LEDGER_3 = defineService({ ...ledgerWith(3), stateVersion: 3, previous: LEDGER_2, migrate });

/** A sharded service. With two shards, `ada`, `cy` and `hal` are on shard 0, and `bob` is on shard 1. */
export const LISTS = {
  initial: (): string[] => [],
  commands: {
    append(lists: readonly string[][], item: string): void {
      for (const list of lists) list.push(item);
    },
  },
  queries: { read: (lists: readonly string[][]) => lists },
};

/** The only member of each shard. */
export const SHARD_IDS = ['n1', 'n2'];
export const SHARDS = SHARD_IDS.map((id) => addressesOf('shards', [id]));

export const TTL_SECONDS = 3_600;
/** Minimum idle time in the checkpoint of an abandoned lease. */
export const IDLE_SECONDS = 20;
/** A century, so that each job is in its first period whatever the date of the test. */
export const JOB_PERIOD_MS = 36_525 * 86_400_000;
export const JOB_OPTIONS = { maxAttempts: 3, retryDelayMs: 1, ttlSeconds: TTL_SECONDS };

/** Returns the keys and the jobs of a kv store. */
export const keysAndJobs = async (kv: KvMember) => ({ keys: await keysAt(kv), jobs: await kv.listJobs() });
