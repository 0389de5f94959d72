/** Resends the message of a request, without flooding a slow link with copies of a large record. */

import type { NodeId } from '@dsys/transport';
import type { RequestId } from '../records/record.ts';
import type { Outputs, QuorumState } from '../state.ts';
import { pacedBytesOf } from './flow-control.ts';
import { hasResponseFrom } from './quorums.ts';
import { lastRequestIdOf, mergeResponses, messageOf } from './requests.ts';

/** A record of this size is sent again only after a probe has shown that it was lost. */
const PROBED_BYTES = 16 << 10;

/** A probe is a read, which every release answers. Its result is ignored, and this key is unlikely to have a value. */
const PROBE_KEY = '\0';

/** A large record may still be on its way, and a copy would delay every later message. So a probe follows it instead. */
export function resend(s: QuorumState, number: number, to: readonly NodeId[], out: Outputs): void {
  const request = s.requests.get(number)!;
  if (pacedBytesOf(request.record ?? mergeResponses(request.heard)) < PROBED_BYTES) {
    out.push({ type: 'send', to, message: messageOf(s, number, request) });
    return;
  }
  s.lastProbe = ++s.lastRequestNumber;
  s.requests.set(number, { ...request, probe: s.lastProbe });
  out.push({ type: 'send', to, message: { type: 'read', ticket: lastRequestIdOf(s), key: PROBE_KEY } });
}

/** Messages stay in order, so a replica that answers the probe but not the request has lost it. */
export function onProbeAnswered(s: QuorumState, from: NodeId, ticket: RequestId, out: Outputs): void {
  if (ticket.number === 0 || ticket.number > s.lastProbe) return;
  for (const [number, request] of s.requests) {
    const { probe, ref, to, heard } = request;
    if (probe === ticket.number && ref !== null && to.includes(from) && !hasResponseFrom(heard, from)) {
      out.push({ type: 'send', to: [from], message: messageOf(s, number, request) });
    }
  }
}
