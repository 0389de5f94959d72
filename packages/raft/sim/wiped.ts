/**
 * A monitor of disks that are lost for good. A node comes back as a new member, once a change of membership has named
 * its new disk.
 */
import type { Monitor } from '@dsys/sim';
import type { RaftTypes } from '../src/index.js';
import { memberOf } from '../src/quorum.js';
import { stateOf } from './variants.js';

const SIGHTS = {
  wiped: 'a disk is lost',
  unknown: 'a leader passes over what a new disk says under its old name',
  learns: 'a new disk takes part under its own name',
  votes: 'a new disk votes',
} as const;

/**
 * A node with a new disk makes no use of its former one's promises: it neither votes nor stands until the new disk was
 * named.
 */
export const newDisksAreNamed: Monitor<RaftTypes, null> = {
  name: 'who has lost its disk votes for nobody until the new one is named',
  init: null,
  sometimes: Object.values(SIGHTS),
  observe(_none, event, report) {
    if (event.type !== 'stepped') return null;
    const { node, input, outputs } = event;
    const s = stateOf(event.core);
    const { incarnation } = s.identity;
    if (input?.type === 'receive' && s.role === 'leader') {
      const member = memberOf(s.configuration, input.from);
      if (member !== null && input.message.incarnation > member.incarnation) report.sometimes(SIGHTS.unknown);
    }
    if (incarnation === 1) return null;
    if (input === null && s.boot === 1) report.sometimes(SIGHTS.wiped);
    const isNamed = s.configurations.some(
      ({ configuration }) => memberOf(configuration, node)?.incarnation === incarnation,
    );
    if (isNamed) report.sometimes(SIGHTS.learns);
    for (const output of outputs) {
      if (output.type !== 'send') continue;
      const { message } = output;
      if ((message.type === 'requestVote' || message.type === 'preVote') && !isNamed)
        report.broken(`${node} stands for election with disk ${incarnation}, which nobody has named.`);
      if (message.type === 'vote' && message.granted && isNamed) report.sometimes(SIGHTS.votes);
    }
    return null;
  },
  fingerprint: () => '',
};
