import { checkBytes, outOfRange, resolveOptions, wrongType } from '@dsys/codec';
import { encodeCommand } from './commands.ts';

/** Options of {@link ClientSession}. */
export interface ClientSessionOptions {
  /**
   * Sequence number of the first command, from 1 to 2^52. Choose it randomly if the client may outlive the log. A
   * restored or reinitialized log reuses session IDs, and two clients that both count from 1 in one session would
   * receive each other's results. If their numbers are far apart, the lower client loses the session instead: see
   * {@link ClientSession.isTakenOver}.
   *
   * @defaultValue 1
   */
  readonly firstSequence?: number;
}

/**
 * The client side of a session. It numbers commands and tracks which have been answered. Keep a command's bytes until
 * it is answered, and retry with the same bytes. Two clients must not share a session.
 *
 * @example
 * ```ts
 * import { ClientSession } from '@dsys/core/sessions';
 *
 * const session = new ClientSession(17); // The ID from the result `opened`.
 * const { sequence, bytes } = session.command(new TextEncoder().encode('x += 1'));
 * // Propose `bytes` until a result arrives, and then:
 * session.answered(sequence);
 * ```
 */
export class ClientSession {
  /** The session ID, from the result `opened`. */
  readonly session: number;
  #last: number;
  /**
   * False without a `firstSequence`, because the program may then be resuming a session and repeating its commands from
   * 1.
   */
  readonly #isNew: boolean;
  readonly #unanswered = new Set<number>();

  /** @throws RangeError if `session` or `firstSequence` is out of range. */
  constructor(session: number, options: ClientSessionOptions = {}) {
    if (!Number.isSafeInteger(session) || session < 1) throw outOfRange('session', 'an integer from 1', session);
    const { firstSequence = 1 } = resolveOptions('ClientSession', options, { firstSequence: true });
    if (!Number.isSafeInteger(firstSequence) || firstSequence < 1 || firstSequence > 2 ** 52) {
      throw outOfRange('firstSequence', '1..2^52', firstSequence);
    }
    this.session = session;
    this.#last = firstSequence - 1;
    this.#isNew = options.firstSequence !== undefined;
  }

  /** The lowest sequence number that has not been answered. */
  get firstUnanswered(): number {
    // Numbers are added in increasing order, and a Set iterates in insertion order.
    for (const sequence of this.#unanswered) return sequence;
    return this.#last + 1;
  }

  /**
   * Assigns the next sequence number, and returns it with the bytes to propose. The bytes can be retried any number of
   * times.
   */
  command(payload: Uint8Array): { readonly sequence: number; readonly bytes: Uint8Array } {
    checkBytes('payload', payload);
    const sequence = ++this.#last;
    this.#unanswered.add(sequence);
    const { session, firstUnanswered } = this;
    return { sequence, bytes: encodeCommand({ type: 'command', session, sequence, firstUnanswered, payload }) };
  }

  /** Marks a command as answered. The next command informs the nodes that they can discard its cached result. */
  answered(sequence: number): void {
    if (typeof sequence !== 'number') throw wrongType('sequence', 'a number', sequence);
    this.#unanswered.delete(sequence);
  }

  /**
   * Returns whether the outcome `acknowledged` for this command means that another client is using the session, because
   * this client never acknowledged it. If so, open a new session. It is always false for a session without a
   * `firstSequence`.
   */
  isTakenOver(sequence: number): boolean {
    if (typeof sequence !== 'number') throw wrongType('sequence', 'a number', sequence);
    return this.#isNew && sequence >= this.firstUnanswered;
  }

  /**
   * Returns the bytes of a keep-alive command. Propose one periodically while idle, so that the session does not
   * expire.
   */
  keepAlive(): Uint8Array {
    return encodeCommand({ type: 'keepAlive', session: this.session, firstUnanswered: this.firstUnanswered });
  }
}
