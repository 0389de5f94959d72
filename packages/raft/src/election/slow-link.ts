/** The slow-link hint: a peer whose frame is in transit is alive. Core's `slow-links.ts` argues that this is safe. */
import { extendContact, type SlowLinkHint } from '@dsys/core';
import { acknowledge } from '../send.ts';
import type { Outputs, RaftState } from '../state.ts';
import { resetElectionTimer } from './follower.ts';

export function onSlowLink(s: RaftState, hint: SlowLinkHint, now: number, out: Outputs): void {
  const { heartbeatMs } = s.settings;
  if (s.role === 'leader') {
    const progress = s.progress.get(hint.peer);
    if (progress !== undefined) extendContact(progress, hint, heartbeatMs, now);
  } else if (s.leader === hint.peer && extendContact(s, hint, heartbeatMs, now)) {
    resetElectionTimer(s, now);
    // The leader's quorum check needs a response, although its heartbeats have not arrived.
    if (s.durable.term === s.term) acknowledge(s, out);
  }
}
