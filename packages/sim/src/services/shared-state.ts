/**
 * Detects a service whose memory is shared between processes, as with `start: () => app`. Such memory is replicated and
 * durable for free, so the run would prove nothing.
 *
 * Sharing a stateless handler is harmless, and closures cannot be inspected, so the evidence is behaviour. Two processes
 * with the same service answer differently, although neither answer depended on the network or on `env`, and:
 *
 * - they are on different nodes, and got the same request, or
 * - they are on one node, and got the same requests since their start. This permits a `start` that resets the memory.
 *
 * Time and randomness can also explain a difference. It then counts only if it quotes a request to another process.
 */
import type { NodeId } from '@dsys/transport';

/** Processes are compared across a restart only for their first requests, because later sequences rarely match. */
const MAX_SEQUENCE = 3;
/** The members of `env` through which state can legitimately reach another process. */
const CHANNELS = ['storage', 'transport', 'shared'];
/** Further inputs through which a restarted process can differ from the previous one. */
const RESTART_INPUTS = ['clock', 'random', 'boot', 'fetch'];

export interface ObservedProcess {
  readonly node: NodeId;
  /** The members of `env` that it has used, and the globals that `start` and its timers have used. */
  readonly inputs: Set<string>;
  readonly firstRequests: string[];
}

interface Answer {
  readonly process: ObservedProcess;
  readonly text: string;
  readonly canVary: boolean;
}

const wordsOf = (text: string): string[] => text.match(/[\w.-]{3,}/g) ?? [];

/** The processes of one run that have the same service, and their answers. */
export class SharedService {
  processCount = 0;
  private readonly answers = new Map<string, Answer>();
  /** For each word of a request, the process that got it, or null if several did. */
  private readonly recipients = new Map<string, ObservedProcess | null>();

  addRequest(process: ObservedProcess, request: string): void {
    if (process.firstRequests.length <= MAX_SEQUENCE) process.firstRequests.push(request);
    for (const word of wordsOf(request)) {
      this.recipients.set(word, !this.recipients.has(word) || this.recipients.get(word) === process ? process : null);
    }
  }

  /** Returns an error if the answer reveals shared memory. `globals` are those that were used to compute it. */
  addAnswer(process: ObservedProcess, request: string, text: string, globals: ReadonlySet<string>): TypeError | null {
    const { node, inputs, firstRequests } = process;
    if (globals.has('fetch') || CHANNELS.some((name) => inputs.has(name))) return null;

    const canVary = [...globals, ...inputs].some((name) => /now|uptime|hrtime|random|clock/i.test(name));
    const answer = { process, text, canVary };
    let other = this.compare(request, answer);
    if (other?.process.node === node) other = undefined;

    const canHaveRecovered = RESTART_INPUTS.some((name) => inputs.has(name));
    // Among equal requests, the order of the answers is not known.
    const isUnique = firstRequests.indexOf(request) === firstRequests.lastIndexOf(request);
    if (!canHaveRecovered && isUnique && firstRequests.length <= MAX_SEQUENCE) {
      other ??= this.compare(JSON.stringify([node, firstRequests, request]), answer);
    }

    if (other === undefined) return null;

    const sharers = other.process.node === node ? `each restart of ${node}` : `${other.process.node} and ${node}`;
    return new TypeError(
      `start returned the same service for ${sharers}, and it keeps state that no crash or partition can affect: ` +
        `${request.slice(0, 100)} gave ${other.text.slice(0, 100)} and then ${text.slice(0, 100)}. Create the service ` +
        'and its state inside start, as in start: () => createApp(). State outside the nodes belongs in env.shared',
    );
  }

  /** Stores an answer, and returns the previous one if it contradicts it. */
  private compare(key: string, answer: Answer): Answer | undefined {
    const previous = this.answers.get(key);
    this.answers.set(key, answer);
    if (previous === undefined || previous.text === answer.text) return undefined;
    const isQuoted = (word: string): boolean =>
      !previous.text.includes(word) && (this.recipients.get(word) ?? answer.process) !== answer.process;
    return !(previous.canVary || answer.canVary) || wordsOf(answer.text).some(isQuoted) ? previous : undefined;
  }
}
