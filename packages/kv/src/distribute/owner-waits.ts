/** The pending calls of `waitForOwner`. */
import { NotApplied } from '@dsys/core/service';
import * as shared from '@dsys/core/service/internal';
import { callOptionsOf } from '../api/arguments.ts';
import type { Context } from '../api/context.ts';
import { wakeAt } from '../api/scope.ts';
import type { CallOptions } from '../backend.ts';
import { CALL_NAMES } from '../backend-options.ts';
import { namesOf } from './distribute-error.ts';

export class OwnerWaits {
  private readonly context: Context;
  private readonly ownerOf: (item: string) => string | undefined;
  private readonly wakers = new Set<() => void>();
  private isClosed = false;

  constructor(context: Context, ownerOf: (item: string) => string | undefined) {
    this.context = context;
    this.ownerOf = ownerOf;
  }

  async wait(item: string, options: CallOptions | undefined): Promise<string> {
    const { clock } = this.context;
    const { signal, timeoutMs = this.context.timeoutMs } = callOptionsOf('waitForOwner', options, CALL_NAMES) ?? {};
    const deadlineMs = clock.now() + timeoutMs;

    for (;;) {
      if (signal?.aborted) throw new NotApplied('aborted', 'The wait for an owner was aborted.');
      if (this.isClosed) throw new NotApplied('closed', 'The group is closed.');

      const address = this.ownerOf(item);
      if (address !== undefined) return address;

      if (clock.now() >= deadlineMs) {
        const problem = `${namesOf([item])} has no owner after ${timeoutMs} ms.`;
        throw new NotApplied(
          'timeout',
          `${problem} Check that it is among the items, and that its work does not fail.`,
        );
      }
      await this.nextChange(deadlineMs, signal);
    }
  }

  /** Makes every call look for its owner again. */
  wake(): void {
    for (const wake of this.wakers) wake();
  }

  close(): void {
    this.isClosed = true;
    this.wake();
  }

  private nextChange(deadlineMs: number, signal: AbortSignal | undefined): Promise<void> {
    return new Promise((resolve) => {
      const wake = (): void => {
        this.wakers.delete(wake);
        cancelTimer();
        unsubscribe?.();
        resolve();
      };
      const cancelTimer = wakeAt(this.context.clock, deadlineMs, wake);
      const unsubscribe = signal && shared.onAbort(signal, wake);
      this.wakers.add(wake);
    });
  }
}
