/**
 * The version of the bytes that a node speaks and writes. Each message says which version its sender reads, and a newer one is spoken once
 * all nodes read it:
 *
 *     n1, next release   ── version 1, reads 2 ──►   n3, this release: reads 1
 *     n1, next release   ── version 2 ──────────►    n3, started as the next release: reads 2
 *
 * Until then each node can be started as the older release again, since its disk has nothing that this one can't read. A node that lets a
 * request wait may have come back as the older release: all speak version 1 again, until its answer says what it reads. Nodes tell each
 * other of their rings in version 1 for good. All else that arrives unreadable is lost, as any message may be.
 */
import type { Output } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import type { QuorumMessage } from './message.js';
import { nodesOf } from './ring-transition.js';
import type { QuorumState } from './state.js';
import type { QuorumTypes } from './types.js';

/** The version that every release reads. A message or record that names none is of this one. */
export const FIRST_VERSION = 1;

/** A node has said what it reads. */
export function hearVersion(
  { highestVersion, versions }: QuorumState,
  from: NodeId,
  { reads = FIRST_VERSION }: QuorumMessage,
): void {
  if (highestVersion > FIRST_VERSION) versions.set(from, reads);
}

/** The highest version that all nodes read, as far as this one knows. */
export function spokenVersion({ id, rings, highestVersion, versions }: QuorumState): number {
  let spoken = highestVersion;
  for (const other of nodesOf(rings))
    if (other !== id && !rings.lost.includes(other)) spoken = Math.min(spoken, versions.get(other) ?? FIRST_VERSION);
  return spoken;
}

/** Puts the messages and records of a step into the version that is spoken. Software of the first version has nothing to say. */
export function toVersion(s: QuorumState, outputs: Output<QuorumTypes>[]): Output<QuorumTypes>[] {
  const { highestVersion: reads } = s;
  if (reads === FIRST_VERSION) return outputs;
  const version = spokenVersion(s);
  return outputs.map((output) => {
    if (output.type === 'persist')
      return { ...output, writes: output.writes.map((record) => ({ ...record, version })) };
    if (output.type !== 'send') return output;
    const { message } = output;
    return { ...output, message: { ...message, reads, version: message.type === 'ring' ? FIRST_VERSION : version } };
  });
}
