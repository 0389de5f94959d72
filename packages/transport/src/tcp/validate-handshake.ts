/** Stateless validation of a hello or welcome. Both sides run it. */
import type { NodeId } from '../transport.ts';
import type { Hello, ProtocolRange } from './hello.ts';
import type { Reason } from './reason.ts';

/** The values to compare a hello with. */
export interface Expectation {
  readonly self: NodeId;
  readonly clusterId: string;
  readonly protocol: ProtocolRange;
  /** The dialed node, or `null` for an incoming connection. */
  readonly dialled: NodeId | null;
  isPeer(id: NodeId): boolean;
  /** The names in the peer's certificate, or `null` if no certificate is required. */
  readonly names: readonly string[] | null;
}

/** Returns the negotiated protocol version, or the reason for rejecting the hello. */
export function validateHello(
  hello: Hello,
  expected: Expectation,
): { readonly protocol: number } | { readonly fault: Reason; readonly detail: string } {
  const { self, clusterId, protocol, dialled, names } = expected;
  const quoted = (text: string): string => JSON.stringify(text.slice(0, 60));
  if (names?.length === 0) {
    return {
      fault: 'certificate-name',
      detail: `the certificate has neither the name nor a valid pinned key of ${quoted(hello.from)}`,
    };
  }
  if (names !== null && !names.includes(hello.from)) {
    return {
      fault: 'certificate-name',
      detail: `the certificate names ${quoted(names.join(', '))}, not ${quoted(hello.from)}`,
    };
  }
  if (hello.clusterId !== clusterId) {
    return {
      fault: 'other-cluster',
      detail: `the remote node is in cluster ${quoted(hello.clusterId)}, but this node is in ${quoted(clusterId)}`,
    };
  }

  const version = Math.min(hello.protocol.max, protocol.max);
  if (version < Math.max(hello.protocol.min, protocol.min)) {
    return {
      fault: 'no-common-protocol',
      detail: `the remote node supports ${range(hello.protocol)}, but this node supports ${range(protocol)}`,
    };
  }
  if (hello.from === self) return { fault: 'own-id', detail: `the remote node uses this node's ID, ${quoted(self)}` };
  if (hello.to !== self) {
    return {
      fault: 'wrong-node',
      detail: `the remote node expected ${quoted(hello.to)}, but this node is ${quoted(self)}`,
    };
  }
  if (dialled !== null && hello.from !== dialled) {
    return { fault: 'wrong-node', detail: `expected node ${quoted(dialled)}, but reached ${quoted(hello.from)}` };
  }
  if (!expected.isPeer(hello.from)) {
    return { fault: 'unknown-node', detail: `${quoted(hello.from)} is not a configured peer` };
  }

  return { protocol: version };
}

const range = ({ min, max }: ProtocolRange): string => `versions ${min}..${max}`;
