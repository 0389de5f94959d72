/** Coverage assertions: events that some runs must reach, or the simulation proves nothing. */
import type { Monitor, Report } from '@dsys/sim';
import type { RaftEvent, RaftTypes } from '../src/index.ts';
import { ofNode, withNode } from './by-node.ts';
import { stateOf } from './variants.ts';

export const COVERAGE = {
  elected: 'a leader is elected',
  truncated: 'a log is truncated',
  taken: 'a snapshot is taken',
  sent: 'a snapshot is sent',
  installed: 'a snapshot is installed',
  leaderRead: 'a leader answers a read',
  followerRead: 'a follower answers a read',
  diskHangs: 'a leader steps down because its disk hangs',
  diskFull: 'a disk is full',
  survived: 'more survives a crash than was known to be durable',
  superseded: 'a command is superseded',
  busy: 'a command is rejected by backpressure',
} as const;

/** The last durable index of each node. */
type Durable = readonly { readonly node: string; readonly lastIndex: number }[];

/** Records coverage only. */
export const coverage: Monitor<RaftTypes, Durable> = {
  name: 'coverage of log replication',
  init: [],
  sometimes: Object.values(COVERAGE),
  only: ['answered', 'recover', 'persisted', 'refused', 'event', 'persist', 'answer'],
  observe(durable, event, report) {
    if (event.type === 'answered') {
      const { outcome } = event.answer;
      if (outcome === 'superseded' || outcome === 'busy') report.sometimes(COVERAGE[outcome]);
      return durable;
    }
    if (event.type !== 'stepped') return durable;
    const { node, input, outputs, core } = event;
    const s = stateOf(core);
    const known = ofNode(durable, node);
    if (input === null && known !== undefined && s.durable.lastIndex > known.lastIndex)
      report.sometimes(COVERAGE.survived);
    if (input?.type === 'refused') report.sometimes(COVERAGE.diskFull);
    for (let i = 0; i < outputs.length; i++) {
      const output = outputs[i]!;
      switch (output.type) {
        case 'event':
          seeEvent(output.event, report);
          break;
        case 'persist':
          if (output.writes.some(({ type }) => type === 'truncate')) report.sometimes(COVERAGE.truncated);
          break;
        case 'answer':
          if (output.answer.outcome === 'readable')
            report.sometimes(s.role === 'leader' ? COVERAGE.leaderRead : COVERAGE.followerRead);
          break;
        default:
      }
    }
    const { lastIndex } = s.durable;
    return lastIndex === known?.lastIndex ? durable : withNode(durable, { node, lastIndex });
  },
  fingerprint: () => '',
};

function seeEvent(event: RaftEvent, report: Report): void {
  if (event.type === 'snapshot') {
    if (event.what !== 'failed') report.sometimes(COVERAGE[event.what]);
  } else if (event.type !== 'role') return;
  else if (event.role === 'leader') report.sometimes(COVERAGE.elected);
  else if (event.reason === 'disk hangs') report.sometimes(COVERAGE.diskHangs);
}

const SPLIT = 'a vote is split';

interface Candidates {
  readonly term: number;
  readonly nodes: readonly string[];
}

/** Records when two nodes campaign in one term. */
export const splitVotes: Monitor<RaftTypes, Candidates> = {
  name: 'coverage of split votes',
  init: { term: 0, nodes: [] },
  sometimes: [SPLIT],
  only: ['event'],
  observe(candidates, event, report) {
    if (event.type !== 'stepped') return candidates;
    const { outputs } = event;
    let { term, nodes } = candidates;
    for (let i = 0; i < outputs.length; i++) {
      const output = outputs[i]!;
      if (output.type !== 'event' || output.event.type !== 'role' || output.event.role !== 'candidate') continue;
      if (output.event.term < term) continue;
      nodes = output.event.term === term ? [...nodes, event.node] : [event.node];
      term = output.event.term;
      if (nodes.length === 2) report.sometimes(SPLIT);
    }
    return nodes === candidates.nodes ? candidates : { term, nodes };
  },
  fingerprint: () => '',
};

const REFUSED = 'a pre-vote is refused';

/** Coverage for clusters with pre-vote. */
export const preVoteCoverage: Monitor<RaftTypes, null> = {
  name: 'coverage of pre-votes',
  init: null,
  sometimes: [REFUSED],
  only: ['send'],
  observe(_none, event, report) {
    if (event.type !== 'stepped') return null;
    const { outputs } = event;
    for (let i = 0; i < outputs.length; i++) {
      const output = outputs[i]!;
      if (output.type === 'send' && output.message.type === 'preVoteResult' && !output.message.granted)
        report.sometimes(REFUSED);
    }
    return null;
  },
};
