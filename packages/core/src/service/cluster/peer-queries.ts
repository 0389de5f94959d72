/** Sends a request to several nodes at once, and diagnoses a wrong secret or cluster name from their replies. */
import type { NodeId } from '@dsys/transport';
import type { Clock } from '../../driver/time/clock.ts';
import type { Peer } from '../../protocol/output.ts';
import { messageOf, StartupFailed } from '../../replicated/errors.ts';
import { decodeReply, encodeRequest, type RequestBody } from '../../replicated/wire-format.ts';
import { deadlineIn, withSignal } from '../deadline.ts';
import { type Requester, RequestFailed } from './network.ts';

/** The parts of a node or client that send requests. */
export interface Sender {
  readonly name: string;
  readonly network: Requester;
  readonly clock: Clock;
  /** Aborted when the node or client stops. */
  readonly signal: AbortSignal;
  /** Called when a part of a reply has arrived. */
  readonly onProgress?: () => void;
}

export type Answer = ReturnType<typeof decodeReply> | { readonly type: 'failed'; readonly error: RequestFailed };

/** Sends one request, and never rejects. */
export async function ask(
  { name, network, clock, signal, onProgress }: Sender,
  to: Peer,
  body: RequestBody,
  timeoutMs: number,
  callerSignal?: AbortSignal,
): Promise<Answer> {
  const bytes = encodeRequest({ ...body, cluster: name, to: to.id });
  const deadline = deadlineIn(clock, timeoutMs, callerSignal);
  try {
    return decodeReply(
      await withSignal(clock, deadline, (limit) => network.request(to, bytes, limit, onProgress), signal),
    );
  } catch (error) {
    return {
      type: 'failed',
      error: error instanceof RequestFailed ? error : new RequestFailed('lost', messageOf(error)),
    };
  }
}

export const QUERY_TIMEOUT_MS = 1_000;

/**
 * Returns the answers by node ID, in the order of `peers`. If a node is listed at several addresses, the first answer from
 * the node itself counts.
 */
export async function askAll(sender: Sender, peers: readonly Peer[], body: RequestBody): Promise<Map<NodeId, Answer>> {
  const answers = await Promise.all(peers.map((peer) => ask(sender, peer, body, QUERY_TIMEOUT_MS)));
  const byId = new Map<NodeId, Answer>();
  for (const [i, { id }] of peers.entries()) {
    const earlier = byId.get(id);
    if (earlier === undefined || (isMisdirected(earlier) && !isMisdirected(answers[i]!))) byId.set(id, answers[i]!);
  }
  return byId;
}

/** Whether a request may have missed its recipient, because another process, or none, is at the address. */
const isMisdirected = (answer: Answer): boolean =>
  answer.type === 'failed' || (answer.type === 'refused' && ['wrong-node', 'wrong-cluster'].includes(answer.reason));

/** Throws if all nodes rejected the credentials or the cluster name. If only some did, the mistake may be theirs. */
export function checkAccepted(name: string, answers: ReadonlyMap<NodeId, Answer>): void {
  const all = [...answers.values()];
  if (all.length === 0) return;

  const isUnauthorized = (answer: Answer): boolean =>
    answer.type === 'failed'
      ? answer.error.code === 'unauthorized'
      : answer.type === 'refused' && answer.reason === 'unauthorized';

  if (all.every(isUnauthorized)) {
    const problems = problemsIn(answers);
    const hint = /WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG/.test(problems)
      ? ' That port does not use TLS: if it is the admin port, use the member port instead.'
      : '';
    throw new StartupFailed(
      'wrong-secret',
      `No member accepts this process's credentials (${problems}).${hint} Use the same secret, or certificates from the same CA, as the other members.`,
    );
  }

  if (all.every((answer) => answer.type === 'refused' && answer.reason === 'wrong-cluster')) {
    throw new StartupFailed(
      'wrong-cluster',
      `The listed members are not in the cluster "${name}" (${problemsIn(answers)}). Correct the name or the members option.`,
    );
  }
}

/** Describes the failed and misdirected requests, or returns an empty string. */
export function problemsIn(answers: ReadonlyMap<NodeId, Answer>): string {
  const problems = [...answers].flatMap(([id, answer]) => {
    const detail = answer.type === 'failed' ? answer.error.message : answer.type === 'refused' ? answer.detail : '';
    return detail === '' ? [] : [`${id}: ${detail}`];
  });
  return problems.join('; ');
}

/** Merges lists of nodes. For an ID that occurs several times, the first address wins. */
export function mergePeers(self: NodeId, ...lists: readonly (readonly Peer[])[]): Peer[] {
  const addresses = new Map<NodeId, string>();
  for (const { id, address } of lists.flat()) if (id !== self && !addresses.has(id)) addresses.set(id, address);
  return Array.from(addresses, ([id, address]) => ({ id, address }));
}

/** Merges lists of nodes, and keeps every address of an ID. The `members` option and the log can each be outdated. */
export function allAddresses(self: NodeId, ...lists: readonly (readonly Peer[])[]): Peer[] {
  const peers = lists.flat().filter(({ id }) => id !== self);
  return [...new Map(peers.map(({ id, address }) => [JSON.stringify([id, address]), { id, address }])).values()];
}
