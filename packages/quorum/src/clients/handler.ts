import { wrongType } from '@dsys/codec';
import type { NodeAnswer, NodeForClients } from '@dsys/core/clients';
import type { QuorumNode } from '../driver/quorum-node.js';
import type { GetOptions, PutOptions } from '../driver/requests.js';
import { isServing } from '../ring-transition.js';
import {
  type ClientWords,
  encodeNodes,
  isNodesQuestion,
  type StoreAnswer,
  type StoreRequest,
  WORDS,
} from './wire-format.js';

/** The node as `listenForClients` and `doorOf` of `@dsys/core/clients` let clients in. Throws `TypeError` for what is no node. */
export function clientAdapter(node: QuorumNode): NodeForClients {
  return doorIn(WORDS, node);
}

/** The same in a release that reads and writes these words. */
export function doorIn(words: ClientWords, node: QuorumNode): NodeForClients {
  if (typeof node?.getCounter !== 'function') throw wrongType('node', 'a QuorumNode', node);
  return {
    async propose(command, { signal }) {
      const { state } = node['core'];
      // A node that has left, or is yet to join, sends clients on to the next one.
      if (!isServing(state)) return { outcome: 'not-leader' };
      if (isNodesQuestion(command)) {
        const { now, next } = state.rings;
        // Those that are to follow may not be up yet, and may never be: the change can still be given up.
        const members = new Map([...now.members, ...(next?.members ?? [])].map((member) => [member.id, member]));
        const nodes = Array.from(members.values(), ({ id, url = null }) => ({ id, url }));
        return { outcome: 'applied', answer: encodeNodes(nodes) };
      }
      const request = words.decodeRequest(command);
      const answer = await answerOf(node, request, signal);
      // The door tells a client what to do after these two.
      if (answer.outcome === 'busy' || answer.outcome === 'unknown') return answer as NodeAnswer;
      const head = { version: request.version ?? 1, reads: words.highest };
      return { outcome: 'applied', answer: words.encodeAnswer(answer as StoreAnswer, head) };
    },
    read: () => Promise.resolve({ outcome: 'a store has no queries: its clients are those of @dsys/quorum/clients' }),
  };
}

async function answerOf(
  node: QuorumNode,
  request: StoreRequest,
  signal: AbortSignal,
): Promise<StoreAnswer | { readonly outcome: 'busy' | 'unknown' }> {
  const { key, rule, count } = request;
  const parts = rule === null ? null : node['partsOf'](key, rule);
  if (request.type === 'read') {
    const options: GetOptions = { signal, ...(count > 0 && { r: count }) };
    if (parts === null) return node.get(key, options);
    const found = await parts.read(options);
    return found.outcome === 'found' ? { outcome: 'found', values: found.values, context: new Uint8Array(0) } : found;
  }
  const { value, context, standIns } = request;
  const options: PutOptions = {
    signal,
    sloppyQuorum: standIns,
    ...(count > 0 && { w: count }),
    ...(context !== null && { context }),
  };
  if (value === null) return node.delete(key, options);
  return parts === null ? node.put(key, value, options) : parts.change(value, options);
}
