/** Passes the state checks in the log to `ReplayVerifier` while the member catches up, and to `StateCheck` afterwards. */

/** The member's part in state checks. */
export interface CheckObserver {
  /** Called when the state is at the index of a state check. The next entry waits for the result. */
  onCheck(index: number): Promise<void> | undefined;
  /** Pending while the state is hashed beside later commands. */
  readonly pendingCheck?: Promise<void> | undefined;
  /** Called after an old entry with an error of `new-refusals.ts`, so only in a replay. The next entry waits for the result. */
  onNewRefusal?(index: number, problem: string): Promise<void> | undefined;
  /** Called after an entry whose calls wrote other values in an earlier process. The next entry waits for the result. */
  onChangedCalls?(index: number, payload: Uint8Array): Promise<void>;
  /** Called after the quarantine has acted on a report. */
  onReport?(): void;
  /** Whether a snapshot would make an unverified state permanent. */
  isUnverified?(): boolean;
}

export class CheckRelay {
  /** The node can reach a state check before there is an observer, and then waits for one. */
  private observer: CheckObserver | null = null;
  private readonly firstObserver = Promise.withResolvers<void>();

  get pendingCheck(): Promise<void> | undefined {
    return this.observer?.pendingCheck;
  }

  passTo(observer: CheckObserver): void {
    this.observer = observer;
    this.firstObserver.resolve();
  }

  notify(call: (observer: CheckObserver) => Promise<void> | undefined): Promise<void> | undefined {
    return this.observer === null ? this.firstObserver.promise.then(() => this.notify(call)) : call(this.observer);
  }

  onReport(): void {
    this.observer?.onReport?.();
  }

  isUnverified(): boolean {
    return this.observer === null || this.observer.isUnverified?.() === true;
  }
}
