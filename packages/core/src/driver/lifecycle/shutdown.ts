import type { Transport } from '@dsys/transport';
import type { Storage } from '@dsys/wal';

/** The components to close when a node stops. */
export interface ShutdownOptions {
  readonly transport: Transport;
  readonly storage: Storage;
  /** Background work of the state machine and on snapshots. Each function resolves once its work is idle. */
  readonly busy: readonly (() => Promise<void>)[];
  readonly onEnded: () => void;
}

/**
 * Closes a node's components, either gracefully or without waiting for a hung one. Shutdown completes as soon as either
 * way does.
 */
export class Shutdown {
  private readonly options: ShutdownOptions;
  private readonly outcome = Promise.withResolvers<void>();
  private isStarted = false;
  private isAbandoned = false;

  constructor(options: ShutdownOptions) {
    this.options = options;
    // If the node fails, there may be no caller to await this promise, so avoid an unhandled rejection.
    this.outcome.promise.catch(() => undefined);
  }

  /** Starts the shutdown. It is idempotent, and an `abandon` call may follow a graceful one. */
  begin(abandon: boolean): Promise<void> {
    if (abandon && !this.isAbandoned) {
      this.isAbandoned = true;
      this.follow(this.abandon());
    } else if (!abandon && !this.isStarted && !this.isAbandoned) {
      this.isStarted = true;
      this.follow(this.closeGracefully());
    }
    return this.outcome.promise;
  }

  private follow(work: Promise<void>): void {
    work.finally(this.options.onEnded).then(this.outcome.resolve, this.outcome.reject);
  }

  private async closeGracefully(): Promise<void> {
    const { transport, storage, busy } = this.options;
    const faults: unknown[] = [];
    // Continue after a failure, because the storage must still release its lock.
    for (const end of [() => transport.close(), ...busy, () => storage.close()]) {
      await attempt(end).catch((fault: unknown) => faults.push(fault));
    }
    if (faults.length > 0) throw faults[0];
  }

  private async abandon(): Promise<void> {
    const { transport, storage, busy } = this.options;
    for (const idle of busy) void idle(); // Lets them release their resources, without waiting.
    const closeAttempts = [attempt(() => transport.close()), attempt(() => storage.close({ abandon: true }))];
    await Promise.allSettled(closeAttempts);
    await Promise.all(closeAttempts);
  }
}

/** Turns an error that `end` throws into a rejection. */
async function attempt(end: () => Promise<void>): Promise<void> {
  await end();
}
