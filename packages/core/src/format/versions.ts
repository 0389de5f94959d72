/**
 * Format version negotiation. Nodes advertise the highest version that they read. A node sends and writes a newer
 * version only after all its peers have advertised it, so until then any node can roll back. Each protocol decides who
 * its peers are, and which messages stay in version 1 so that a peer that has rolled back can respond to them.
 */
import type { NodeId } from '@dsys/transport';
import type { Output } from '../protocol/output.ts';
import type { ProtocolTypes } from '../protocol/protocol-types.ts';

/** The version that every release reads, and the default for messages and records. */
export const FIRST_VERSION = 1;

/** What a node knows about format versions. */
interface KnownVersions {
  readonly id: NodeId;
  /** The highest version that this release reads. */
  readonly highestVersion: number;
  /** The highest version that each peer has advertised. */
  readonly versions: ReadonlyMap<NodeId, number>;
}

/** Returns the highest version that this node and all of `nodes` are known to read. */
export function commonVersion({ id, highestVersion, versions }: KnownVersions, nodes: Iterable<NodeId>): number {
  let common = highestVersion;
  for (const node of nodes) if (node !== id) common = Math.min(common, versions.get(node) ?? FIRST_VERSION);
  return common;
}

/** Stamps a step's outputs in place: each record with `version`, and each message with the fields that `stamp` returns. */
export function stampOutputs<
  V extends ProtocolTypes & { readonly writes: readonly object[]; readonly message: object },
>(
  outputs: Output<V>[],
  version: number,
  stamp: (message: V['message']) => { readonly version?: number; readonly reads?: number },
): void {
  for (const [i, output] of outputs.entries()) {
    if (output.type === 'persist') {
      outputs[i] = { ...output, writes: output.writes.map((record) => ({ ...record, version })) };
    } else if (output.type === 'send') {
      outputs[i] = { ...output, message: { ...output.message, ...stamp(output.message) } };
    }
  }
}
