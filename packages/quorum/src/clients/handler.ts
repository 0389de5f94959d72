import { wrongType } from '@dsys/codec';
import type { NodeForClients } from '@dsys/core/clients';
import type { QuorumNode } from '../driver/quorum-node.ts';
import type { GetOptions, PutOptions } from '../driver/requests.ts';
import { isServing } from '../rebalancing/ring-transition.ts';
import {
  decodeRequest,
  encodeAnswer,
  encodeNodes,
  isMembersRequest,
  type StoreAnswer,
  type StoreRequest,
} from './wire-format.ts';

/**
 * Adapts a node for `listenForClients` and `createClientHandler` from `@dsys/core/clients`, so that it can serve remote
 * clients.
 *
 * @throws TypeError if `node` is not a `QuorumNode`.
 * @example
 * ```ts
 * import { listenForClients } from '@dsys/core/clients';
 * import { clientAdapter } from '@dsys/quorum/clients';
 * import type { QuorumNode } from '@dsys/quorum/driver';
 *
 * declare const node: QuorumNode;
 * const listener = await listenForClients({ node: clientAdapter(node), listen: '127.0.0.1:7001' });
 * console.log(listener.url);
 * ```
 */
export function clientAdapter(node: QuorumNode): NodeForClients {
  if (typeof node?.getCounter !== 'function') throw wrongType('node', 'a QuorumNode', node);

  return {
    lacksDeduplication: true,
    async propose(command, { signal }) {
      const { state } = node['core'];
      // A node that has left or has not joined yet redirects the client to the next node.
      if (!isServing(state)) return { outcome: 'not-leader' };

      if (isMembersRequest(command)) {
        const { now, next } = state.rings;
        // Report both rings: the new members may not be up yet, and the change can still be cancelled.
        const members = new Map([...now.members, ...(next?.members ?? [])].map((member) => [member.id, member]));
        const nodes = Array.from(members.values(), ({ id, url = null }) => ({ id, url }));
        return { outcome: 'applied', answer: encodeNodes(nodes) };
      }

      const request = decodeRequest(command);
      const answer = await answerOf(node, request, signal);

      // The generic client handler has its own replies for these two outcomes, but they cannot carry a reason.
      if (answer.outcome === 'busy') return answer;
      if (answer.outcome === 'unknown' && answer.reason === undefined) return answer;
      return { outcome: 'applied', answer: encodeAnswer(answer) };
    },
    read: () =>
      Promise.resolve({ outcome: 'a quorum store does not serve queries; use the client from @dsys/quorum/clients' }),
  };
}

async function answerOf(
  node: QuorumNode,
  request: StoreRequest,
  signal: AbortSignal,
): Promise<StoreAnswer | { readonly outcome: 'busy' }> {
  if (request.type === 'list') {
    const { prefix, after, limit } = request;
    return node.list({ prefix, after, limit, signal });
  }

  const { key, rule, count } = request;
  const parts = rule === null ? null : node['partsOf'](key, rule);
  if (request.type === 'read') {
    const options: GetOptions = count > 0 ? { signal, r: count } : { signal };
    if (parts === null) return node.get(key, options);
    const found = await parts.read(options);
    return found.outcome === 'found' ? { outcome: 'found', values: found.values, context: new Uint8Array(0) } : found;
  }

  const { value, context, standIns } = request;
  const options: { -readonly [Name in keyof PutOptions]: PutOptions[Name] } = { signal, sloppyQuorum: standIns };
  if (count > 0) options.w = count;
  if (context !== null) options.context = context;
  if (value === null) return node.delete(key, options);
  return await (parts === null ? node.put(key, value, options) : parts.change(value, options));
}
