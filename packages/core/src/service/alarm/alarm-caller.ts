/**
 * Proposes the alarm's calls. They are ordinary entries, so every release can apply them.
 *
 * Guarantee: the command never sees a `this.now` before the alarm's time. `this.now` is at least the time on the call's
 * entry, even after a clock reset, and the entry is proposed only with a time that has reached the alarm's. That is why
 * these calls bypass the forwarder, which would let another leader stamp a retry with its own clock. A call that is lost
 * needs no retry here, because the alarm then stays due.
 */

import { NotApplied, OutcomeUnknown } from '../../replicated/errors.ts';
import {
  type Call,
  decodeCallResult,
  encodeCall,
  encodeEntry,
  RESULT_KIND,
  stamped,
} from '../../replicated/log-format.ts';
import { Caller, type Submitted } from '../client/caller.ts';
import { deadlineIn, onAbort } from '../deadline.ts';
import { FROM_SERVICE } from '../member/proposal-guard.ts';
import type { Replica } from '../member/replica.ts';

/** Time for which a call waits for its session. */
const SESSION_TIMEOUT_MS = 10_000;

export type AlarmCallContext = Pick<Replica, 'admission' | 'caller' | 'clock' | 'forwarder' | 'node' | 'signal'>;

export class AlarmCaller {
  private readonly context: AlarmCallContext;
  /** It has its own session, so the alarm does not wait behind the application's calls. */
  private readonly caller: Caller;
  /** The condition of the current call. */
  private mayPropose: (wallMs: number) => boolean = () => false;

  constructor(context: AlarmCallContext) {
    this.context = context;
    this.caller = new Caller({ submit: (command) => this.propose(command) }, context.admission, context.caller.limit);
    onAbort(context.signal, () => this.caller.close());
  }

  /**
   * Makes one attempt at a call. Resolves with false if it was refused, or its outcome is unknown.
   *
   * @param isWanted - It is checked just before the entry is proposed.
   * @throws CommandFailed if the command throws.
   */
  async call(
    { name, signature }: Pick<Call, 'name' | 'signature'>,
    notBeforeMs: number,
    isWanted: () => boolean,
  ): Promise<boolean> {
    this.mayPropose = (wallMs) => wallMs >= notBeforeMs && isWanted();
    const deadline = deadlineIn(this.context.clock, SESSION_TIMEOUT_MS);
    try {
      const result = await this.caller.call(encodeCall(name, [], signature), deadline, { isInternal: true });
      if (result[0] !== RESULT_KIND.value) decodeCallResult(name, result);
      return true;
    } catch (error) {
      if (error instanceof NotApplied || error instanceof OutcomeUnknown) return false;
      throw error;
    }
  }

  private async propose(command: Uint8Array): Promise<Submitted> {
    const { clock, node, forwarder } = this.context;
    const wallMs = clock.wallNow?.() ?? Date.now();
    // No forwarder waits for the entry, so it needs no origin and number.
    const entry = encodeEntry(0, 0, command);
    if (!this.mayPropose(wallMs) || forwarder.mustWait(entry)) throw new NotApplied('rejected', 'The alarm must wait.');

    const proposed = await node.propose(stamped(entry, wallMs), FROM_SERVICE).catch(() => null);
    if (proposed?.answer === undefined) throw new OutcomeUnknown('closed', 'This member no longer leads');
    return { result: proposed.answer, isOnlyAttempt: true };
  }
}
