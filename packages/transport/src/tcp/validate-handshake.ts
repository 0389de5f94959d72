/** The rules for a hello that need no state. Both sides check them. */
import type { NodeId } from '../transport.js';
import type { Hello, ProtocolRange } from './hello.js';
import type { Reason } from './reason.js';

/** The values to compare a hello with. */
export interface Expectation {
  readonly self: NodeId;
  readonly clusterId: string;
  readonly protocol: ProtocolRange;
  /** The node that this side dialled; `null` when the other side dialled, and may be any peer. */
  readonly dialled: NodeId | null;
  isPeer(id: NodeId): boolean;
  /** The names in the other side's certificate; `null` without TLS, or when it need not show one. */
  readonly names: readonly string[] | null;
}

/** Returns the protocol version that both speak, or the reason to refuse the hello. */
export function judgeHello(
  hello: Hello,
  expected: Expectation,
): { readonly protocol: number } | { readonly fault: Reason; readonly detail: string } {
  const { self, clusterId, protocol, dialled, names } = expected;
  const quoted = (text: string): string => JSON.stringify(text.slice(0, 60));
  if (names !== null && !names.includes(hello.from))
    return {
      fault: 'certificate-name',
      detail: `the certificate names ${quoted(names.join(', '))}, not ${quoted(hello.from)}`,
    };
  if (hello.clusterId !== clusterId)
    return {
      fault: 'other-cluster',
      detail: `the other side is of cluster ${quoted(hello.clusterId)}, this node of ${quoted(clusterId)}`,
    };
  const version = Math.min(hello.protocol.max, protocol.max);
  if (version < Math.max(hello.protocol.min, protocol.min))
    return {
      fault: 'no-common-protocol',
      detail: `the other side speaks ${range(hello.protocol)}, this node ${range(protocol)}`,
    };
  if (hello.from === self)
    return { fault: 'own-id', detail: `the other side says that it is ${quoted(self)}, which is this node's id` };
  if (hello.to !== self)
    return {
      fault: 'wrong-node',
      detail: `the other side looks for ${quoted(hello.to)}, but this node is ${quoted(self)}`,
    };
  if (dialled !== null && hello.from !== dialled)
    return { fault: 'wrong-node', detail: `${quoted(hello.from)} answered where ${quoted(dialled)} was dialled` };
  if (!expected.isPeer(hello.from))
    return { fault: 'unknown-node', detail: `${quoted(hello.from)} is not among the peers` };
  return { protocol: version };
}

const range = ({ min, max }: ProtocolRange): string => `versions ${min}..${max}`;
