/**
 * Decides what a client reports when no f + 1 replies are equal.
 *
 * Nothing is decided before n − f replicas have replied. Then f + 1 of them are honest, so a Byzantine replica cannot
 * cause a disagreement by itself. Waiting for more could take for ever, because f replicas may be down.
 */
import { isDecodeError } from '@dsys/codec';
import type { Cluster } from '../cluster.ts';
import { decodeOutcome, encodeOutcome } from '../reply-cache/results.ts';
import type { Reply } from './wire-format.ts';

/**
 * The rules by which a client compares the results of a service.
 *
 * @internal
 */
export interface ServiceResults {
  isQuery(operation: Uint8Array): boolean;
  /** Returns a result that says only what `needed` of these unequal, untrusted results have in common, or null. */
  commonPartOf(results: readonly Uint8Array[], needed: number): Uint8Array | null;
}

export const RESULTS_DIFFER = 'the replicas disagree on its result';
export const DISAGREEMENT: Reply = { type: 'refused', view: 0, reason: RESULTS_DIFFER };

export const hasAllButF = ({ ids, f }: Cluster, replies: readonly Reply[]): boolean => replies.length >= ids.length - f;

/** Returns the part on which f + 1 replies agree, `DISAGREEMENT`, or null if the replies prove neither. */
export function reconcile(cluster: Cluster, replies: readonly Reply[], service: ServiceResults | null): Reply | null {
  if (!hasAllButF(cluster, replies)) return null;
  const results = replies.map(resultIn).filter((result) => result !== null);
  const result = service?.commonPartOf(results, cluster.f + 1);
  if (result) return { type: 'result', view: 0, bytes: encodeOutcome({ outcome: 'executed', result }) };
  return results.length > cluster.f ? DISAGREEMENT : null;
}

function resultIn(reply: Reply): Uint8Array | null {
  if (reply.type !== 'result') return null;
  try {
    const decoded = decodeOutcome(reply.bytes);
    return decoded.outcome === 'executed' ? decoded.result : null;
  } catch (error) {
    if (isDecodeError(error)) return null;
    throw error;
  }
}
