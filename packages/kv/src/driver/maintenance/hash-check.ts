/**
 * The store's part of the service's state check, which compares the members' checksums at one log index.
 *
 * The checksum covers the bytes of a snapshot: the keys, their history, the leases and the metadata. Those bytes depend
 * only on the log, so compaction, freeing memory and snapshot installs cause no difference. A snapshot pins its
 * revisions, so it is hashed one frame per turn of the event loop while writes continue.
 */
import { xxh32 } from '@dsys/hash';
import type { Sliced } from '../../store/slices.ts';
import { writeSnapshot } from '../../store/snapshot.ts';
import type { LocalStore } from '../local-store.ts';

export class HashCheck {
  readonly cause: string = "A member's copy of the store is corrupt, most likely one that differs from the majority.";
  readonly family: string = 'kv';
  private readonly local: Pick<LocalStore, 'store' | 'scheduler'>;
  private latestRun = 0;

  constructor(local: Pick<LocalStore, 'store' | 'scheduler'>) {
    this.local = local;
  }

  /** Captures the state before it returns. Resolves with null if a later check or a snapshot install overtakes it. */
  async checksum(): Promise<string | null> {
    return this.local.scheduler.start(this.hash());
  }

  /** Ends the running check, if there is one. */
  cancel(): void {
    this.latestRun++;
  }

  private *hash(): Sliced<string | null> {
    const { store } = this.local;
    const run = ++this.latestRun;
    let hash = 0;
    for (const frame of writeSnapshot(store)) {
      // The number of empty frames depends on the layout of this member's index.
      if (frame.length > 0) hash = xxh32(frame, hash);
      yield;
      if (run !== this.latestRun || store !== this.local.store) return null;
    }
    return hash.toString(16).padStart(8, '0');
  }
}
