import { outOfRange, requireOptions, wrongType } from '@dsys/codec';
import { warnOfUnknownOptions } from '../options-or-index.js';
import { encodeCommand } from './commands.js';

/** How a client counts its commands. */
export interface ClientSessionOptions {
  /**
   * The number of the first command, 1..2^52. Default 1. A client that may outlive its log draws it at random. A log that
   * was restored or begun anew gives out the numbers of sessions once more, and two clients that count from 1 in one
   * session get each other's answers. With numbers far apart the lower client loses the session: see `isTakenOver`.
   */
  readonly firstSequence?: number;
}

/**
 * The client's half of a session: counts its commands, and knows which of them were answered. Plain data; not shared by
 * two clients. Keep the bytes of a command until it was answered, and propose the same bytes again where no answer
 * came. Throws `RangeError` for a number that no session has.
 */
export class ClientSession {
  /** The session's number, from the result `opened`. */
  readonly session: number;
  #last: number;
  /** Without a `firstSequence` this may be a session that a program takes up again, to repeat its commands from 1. */
  readonly #isNew: boolean;
  readonly #unanswered = new Set<number>();

  constructor(session: number, options: ClientSessionOptions = {}) {
    if (!Number.isSafeInteger(session) || session < 1) throw outOfRange('session', 'an integer from 1', session);
    const { firstSequence = 1 } = requireOptions(options);
    warnOfUnknownOptions('ClientSession', options, { firstSequence: true });
    if (!Number.isSafeInteger(firstSequence) || firstSequence < 1 || firstSequence > 2 ** 52)
      throw outOfRange('firstSequence', '1..2^52', firstSequence);
    this.session = session;
    this.#last = firstSequence - 1;
    this.#isNew = options.firstSequence !== undefined;
  }

  /** All commands below it were answered. */
  get firstUnanswered(): number {
    // Numbers are added in rising order, and a set keeps it.
    for (const sequence of this.#unanswered) return sequence;
    return this.#last + 1;
  }

  /** The next command: its number, and the bytes to propose, as often as it takes. */
  command(payload: Uint8Array): { readonly sequence: number; readonly bytes: Uint8Array } {
    // An array of bytes will do. In text, each character would become a 0.
    if (typeof payload !== 'object' || typeof payload?.length !== 'number')
      throw wrongType('payload', 'a Uint8Array', payload);
    const sequence = ++this.#last;
    this.#unanswered.add(sequence);
    const { session, firstUnanswered } = this;
    return { sequence, bytes: encodeCommand({ type: 'command', session, sequence, firstUnanswered, payload }) };
  }

  /** This command was answered: the nodes may forget the answer, and are told with the next command. */
  answered(sequence: number): void {
    if (typeof sequence !== 'number') throw wrongType('sequence', 'a number', sequence);
    this.#unanswered.delete(sequence);
  }

  /**
   * Whether the outcome `acknowledged` for this command shows that another client has the session: this one has never acknowledged it.
   * Open a new session then. False for a session that was made without a `firstSequence`.
   */
  isTakenOver(sequence: number): boolean {
    if (typeof sequence !== 'number') throw wrongType('sequence', 'a number', sequence);
    return this.#isNew && sequence >= this.firstUnanswered;
  }

  /** Bytes to propose now and then while there is nothing else to ask for. */
  keepAlive(): Uint8Array {
    return encodeCommand({ type: 'keepAlive', session: this.session, firstUnanswered: this.firstUnanswered });
  }
}
