/**
 * The version of the bytes that a node speaks: a newer one once all nodes of the era have said that they read it. Until then each of them can be
 * started as the older release again.
 *
 * A message that opens a conversation stays in the first version for good: `prepare`, and all that is about members. A peer that came back
 * as older software understands it, and its answer says what it reads.
 */
import type { NodeId } from '@dsys/transport';
import { FIRST_VERSION } from '../version.js';
import type { CasMessage, CasPart } from './message.js';
import type { CasState, Outputs } from './state.js';

const OPENING: readonly CasPart['type'][] = ['prepare', 'greeting', 'members', 'adopted'];

/** A peer has said what it reads. */
export function hearVersion({ highestVersion, versions }: CasState, from: NodeId, { reads }: CasMessage): void {
  if (highestVersion > FIRST_VERSION) versions.set(from, reads ?? FIRST_VERSION);
}

/** Puts the messages and records of a step into the version that is spoken. Software of the first version has nothing to say. */
export function speakInVersion({ id, nodes, highestVersion: reads, versions }: CasState, out: Outputs): void {
  if (reads === FIRST_VERSION) return;
  let version = reads;
  for (const node of nodes) if (node !== id) version = Math.min(version, versions.get(node) ?? FIRST_VERSION);
  const toVersion = version === FIRST_VERSION ? {} : { version };
  for (const [i, output] of out.entries()) {
    if (output.type === 'persist')
      out[i] = { ...output, writes: output.writes.map((record) => ({ ...record, ...toVersion })) };
    else if (output.type === 'send') {
      const isOpening = output.message.parts.some(({ type }) => OPENING.includes(type));
      out[i] = { ...output, message: { ...output.message, reads, ...(!isOpening && toVersion) } };
    }
  }
}
