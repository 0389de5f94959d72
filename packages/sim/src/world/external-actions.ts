import type { TraceEvent } from '../runs/trace.ts';
import type { SimAction } from './action.ts';
import type { Frame } from './network.ts';

/** Actions that already appear in the trace through the nodes' own events. */
const BY_NODES: ReadonlySet<string> = /* @__PURE__ */ new Set([
  'deliver',
  'repeat',
  'flushed',
  'applied',
  'snapshot',
  'timeout',
  'restart',
  'ask',
]);

/** Returns the trace event for an injected fault, or null if the nodes' own events already show the action. */
export function externalEventOf(
  action: SimAction,
  at: number,
  frame: Frame | undefined,
  describeFrame: (frame: Frame) => string,
): TraceEvent | null {
  const event = (node: string, type: string, text = '', peers: readonly string[] = []): TraceEvent => ({
    at,
    node,
    type,
    peers,
    text,
    state: null,
    clock: null,
  });

  if (BY_NODES.has(action.type)) return null;

  switch (action.type) {
    case 'drop':
      return event(frame!.from, 'lost', describeFrame(frame!), [frame!.to]);
    case 'crash':
      return event(action.node, 'crash', action.survivors === 0 ? '' : `${action.survivors} in flight survive`);
    case 'jump':
      return event(action.node, 'jump', `${action.ms} ms`);
    default: {
      const text = action.id.split(' ').slice(2).join(' ');
      if ('frame' in action) return event(frame!.to, action.type, text, [frame!.from]);
      if ('from' in action) return event(action.from, action.type, text, [action.to]);
      return event(action.node, action.type, text);
    }
  }
}
