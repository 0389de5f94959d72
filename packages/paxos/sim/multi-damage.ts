/** Checks that a node with a corrupted log does not vote until it is readmitted. */
import type { Monitor } from '@dsys/sim';
import type { MultiPaxosTypes } from '../src/index.ts';
import { partsOf } from '../src/multi/membership/disk-generation.ts';
import { mayLead } from '../src/multi/state.ts';
import { stateOf } from './multi-disks.ts';

const COVERAGE = {
  damaged: 'a disk loses durable records',
  kept: 'a snapshot is left on a damaged disk',
  named: 'a corrupted disk rejoins under a new incarnation',
  leads: 'a node with a repaired disk becomes leader',
} as const;

export const damageIsKept: Monitor<MultiPaxosTypes, null> = {
  name: 'a corrupted disk does not vote until its new incarnation is a member',
  init: null,
  sometimes: Object.values(COVERAGE),
  observe(_none, event, report) {
    if (event.type !== 'stepped') return null;
    const s = stateOf(event.core);
    const { since } = partsOf(s.diskGeneration);
    if (since === 0) return null;
    if (event.input === null && since === s.boot) {
      report.sometimes(COVERAGE.damaged);
      if (s.snapshot !== null) report.sometimes(COVERAGE.kept);
      if (mayLead(s)) report.broken(`${s.id} has lost records but acts as a voter.`);
    }
    const isNamed = s.epochs.some(({ members }) =>
      members.voters.some((voter) => voter.id === s.id && voter.since === since),
    );
    if (isNamed) report.sometimes(COVERAGE.named);
    if (s.role === 'leader') report.sometimes(COVERAGE.leads);
    if (s.role !== 'follower' && !isNamed)
      report.broken(`${s.id} is a ${s.role}, but its incarnation is in no configuration.`);
    return null;
  },
  fingerprint: () => '',
};
