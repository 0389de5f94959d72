/** Read repair (Dynamo §5). After a read, the coordinator updates the replicas that returned a stale record. */

import { isSameRecord } from '../records/record.ts';
import type { Outputs, QuorumState } from '../state.ts';
import { draftOf, lastRequestIdOf, mergeResponses } from './requests.ts';
import type { Request } from './state.ts';

/** Keeps a read whose client has its result, in order to collect the remaining responses. */
export function awaitReadRepair(s: QuorumState, number: number, request: Request, out: Outputs): void {
  const answered = draftOf(request);
  answered.ref = null;
  s.requests.set(number, answered);
  maybeReadRepair(s, number, answered, out);
}

/** Ends the read and repairs its replicas once all of them have responded. */
export function maybeReadRepair(s: QuorumState, number: number, request: Request, out: Outputs): void {
  if (request.heard.length < request.to.length) return;
  s.requests.delete(number);
  readRepair(s, request, out);
}

/** Sends the merged record to the stale responders. They do not acknowledge it. */
export function readRepair(s: QuorumState, { key, heard }: Request, out: Outputs): void {
  const record = mergeResponses(heard);
  if (record === null) return;
  const behind = heard.filter(([, other]) => !isSameRecord(other, record)).map(([id]) => id);
  if (behind.length > 0) {
    out.push({
      type: 'send',
      to: behind,
      message: { type: 'store', ticket: null, sentAt: lastRequestIdOf(s), home: null, key, record },
    });
  }
}
