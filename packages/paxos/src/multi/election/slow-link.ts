/** The slow-link hint: a peer whose frame is in transit is alive. Core's `slow-links.ts` argues that this is safe. */
import { extendContact, type SlowLinkHint } from '@dsys/core';
import { sendAccepted } from '../acceptor.ts';
import { isPromiseDurable, type LogState, type Outputs } from '../state.ts';
import { resetElectionTimer } from './follower.ts';
import { awaitSlowPromise } from './phase1.ts';

export function onSlowLink(s: LogState, hint: SlowLinkHint, now: number, out: Outputs): void {
  const { heartbeatMs } = s.settings;
  if (s.leading !== null) {
    const peer = s.leading.peers.get(hint.peer);
    if (peer !== undefined) extendContact(peer, hint, heartbeatMs, now);
  } else if (s.attempt !== null) {
    awaitSlowPromise(s, hint, now, out);
  } else if (s.leader === hint.peer && extendContact(s, hint, heartbeatMs, now)) {
    resetElectionTimer(s, now);
    // The leader's quorum check needs a response, although its heartbeats have not arrived.
    if (isPromiseDurable(s)) sendAccepted(s, 0, out);
  }
}
