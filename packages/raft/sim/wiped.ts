/**
 * A monitor of permanently lost disks. A node returns as a new member once a membership change adds its new
 * incarnation.
 */
import type { Monitor } from '@dsys/sim';
import type { RaftTypes } from '../src/index.ts';
import { memberOf } from '../src/membership/quorum.ts';
import { stateOf } from './variants.ts';

const COVERAGE = {
  wiped: 'a disk is lost',
  unknown: 'a leader ignores a new disk that is not yet a member',
  learns: 'a new disk joins under its new incarnation',
  votes: 'a new disk votes',
} as const;

/** A node with a new disk neither votes nor campaigns until its new incarnation is a member. */
export const newDisksAreNamed: Monitor<RaftTypes, null> = {
  name: 'a wiped node does not vote until its new incarnation is a member',
  init: null,
  sometimes: Object.values(COVERAGE),
  observe(_none, event, report) {
    if (event.type !== 'stepped') return null;
    const { node, input, outputs } = event;
    const s = stateOf(event.core);
    const { incarnation } = s.identity;
    if (input?.type === 'receive' && s.role === 'leader') {
      const member = memberOf(s.configuration, input.from);
      if (member !== null && input.message.incarnation > member.incarnation) report.sometimes(COVERAGE.unknown);
    }
    if (incarnation === 1) return null;
    if (input === null && s.boot === 1) report.sometimes(COVERAGE.wiped);
    const isNamed = s.configurations.some(
      ({ configuration }) => memberOf(configuration, node)?.incarnation === incarnation,
    );
    if (isNamed) report.sometimes(COVERAGE.learns);
    for (const output of outputs) {
      if (output.type !== 'send') continue;
      const { message } = output;
      if ((message.type === 'requestVote' || message.type === 'preVote') && !isNamed)
        report.broken(`${node} campaigns with incarnation ${incarnation}, which is not a member.`);
      if (message.type === 'vote' && message.granted && isNamed) report.sometimes(COVERAGE.votes);
    }
    return null;
  },
  fingerprint: () => '',
};
