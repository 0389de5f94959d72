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
import type { Replica } from '../member/replica.ts';
import { FROM_SERVICE } from '../proposal-guard.ts';

/** Time for which a call waits for its session. */
const SESSION_TIMEOUT_MS = 10_000;

export type AlarmCallContext = Pick<
  Replica,
  'admission' | 'caller' | 'clock' | 'forwarder' | 'node' | 'signal' | 'trials'
>;

export class AlarmCaller {
  private readonly context: AlarmCallContext;
  /** It has its own session, so the alarm does not wait behind the application's calls. */
  private readonly caller: Caller;
  /** The condition of the current call. */
  private mayPropose: (wallMs: number) => boolean = () => false;
  /** The time on the latest entry. */
  private proposedAtMs = 0;

  constructor(context: AlarmCallContext) {
    this.context = context;
    this.caller = new Caller({ submit: (command) => this.propose(command) }, context.admission, context.caller.limit);
    onAbort(context.signal, () => this.caller.close());
  }

  /**
   * Makes one attempt at a call. Resolves with the time on its entry, which `this.now` has reached when the command ran.
   * Resolves with null if the call had to wait, or its outcome is unknown.
   *
   * @param isWanted - It is checked just before the entry is proposed.
   * @throws CommandFailed if the command throws.
   * @throws NotApplied if a trial shows that the command is not deterministic.
   */
  async call(
    { name, signature }: Pick<Call, 'name' | 'signature'>,
    notBeforeMs: number,
    isWanted: () => boolean,
  ): Promise<number | null> {
    const { clock, trials } = this.context;
    const payload = encodeCall(name, [], signature);
    // The member's latest `this.now` precedes the alarm's time, so a trial with that one would find nothing to do.
    const refusal = trials!.refusalOf(name, signature, payload, Math.floor(this.wallMs()));
    if (refusal?.code === 'rejected') throw refusal;
    if (refusal !== null) return null;

    this.mayPropose = (wallMs) => wallMs >= notBeforeMs && isWanted();
    const deadline = deadlineIn(clock, SESSION_TIMEOUT_MS);
    try {
      const result = await this.caller.call(payload, deadline, { isInternal: true });
      if (result[0] !== RESULT_KIND.value) decodeCallResult(name, result);
      return this.proposedAtMs;
    } catch (error) {
      if (error instanceof NotApplied || error instanceof OutcomeUnknown) return null;
      throw error;
    }
  }

  private async propose(command: Uint8Array): Promise<Submitted> {
    const { node, forwarder } = this.context;
    const wallMs = this.wallMs();
    // No forwarder waits for the entry, so it needs no origin and number.
    const entry = encodeEntry(0, 0, command);
    if (!this.mayPropose(wallMs) || forwarder.mustWait(entry)) throw new NotApplied('rejected', 'The alarm must wait.');

    this.proposedAtMs = wallMs;
    const proposed = await node.propose(stamped(entry, wallMs), FROM_SERVICE).catch(() => null);
    if (proposed?.answer === undefined) throw new OutcomeUnknown('closed', 'This member no longer leads');
    return { result: proposed.answer, isOnlyAttempt: true };
  }

  private wallMs(): number {
    return this.context.clock.wallNow?.() ?? Date.now();
  }
}
