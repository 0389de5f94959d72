/** Raft in the player. */
import type { RaftTypes } from '@dsys/raft';
import { nextLetter } from '../player/clients.ts';
import type { NodeLook, Scene, Variant } from '../player/scene.ts';
import { stateOf } from './broken.ts';
import { brief } from './captions.ts';
import { isElectionDue } from './election.ts';
import { goals } from './goals.ts';
import { configurationList, isKnown, memberRequest, nonVoterRole } from './members.ts';
import { changesOf, labelOfMessage, ROLES } from './narration.ts';
import { restartsOf } from './releases.ts';
import type { Op } from './system.ts';
import {
  fiveNodes,
  oldTermsCounted,
  sendsBeforeDurable,
  threeNodes,
  twoReleases,
  voteForgotten,
  withPreVote,
} from './system.ts';
import { tour } from './tour.ts';
import { wordsOf } from './word-list.ts';

/** Before the demo starts, each node has persisted its first entry, the cluster configuration. */
const opened = (variant: Omit<Variant<RaftTypes>, 'opening'>): Variant<RaftTypes> => ({
  ...variant,
  opening: variant.system.nodes.map((id) => `flushed ${id}`),
});

/** The labels of entries without a command. */
const MARKS = { noop: 'no-op', configuration: 'config', version: 'version' } as const;
const TONES = { follower: 'plain', preCandidate: 'asks', candidate: 'asks', leader: 'leads' } as const;
const saved = ({ term, votedFor }: { readonly term: number; readonly votedFor: string | null }, lastIndex: number) =>
  `term ${term}, votedFor ${votedFor ?? '–'}, log to ${lastIndex}`;

export const raftScene: Scene<RaftTypes> = {
  name: 'raft',
  version: 1,
  from: '../demos/raft/system.ts',
  variants: [
    {
      id: 'three',
      title: 'three nodes, as in Figure 2 of the paper',
      fault: null,
      system: threeNodes,
      exported: 'threeNodes',
    },
    { id: 'five', title: 'five nodes', fault: null, system: fiveNodes, exported: 'fiveNodes' },
    {
      id: 'pre-vote',
      title: 'three nodes, with pre-vote and check-quorum',
      fault: null,
      system: withPreVote,
      exported: 'withPreVote',
    },
    {
      id: 'releases',
      title: 'three nodes, and a next release to upgrade them to',
      fault: null,
      system: twoReleases,
      exported: 'twoReleases',
    },
    {
      id: 'old-terms',
      title: 'broken: it commits by counting old terms',
      fault: 'a leader commits an entry of any term once a majority has it.',
      conclusion:
        'a later leader can overwrite an entry from an earlier term, even if a majority stores it. Real Raft counts replicas only for entries of the current term, so it never loses a committed entry.',
      system: oldTermsCounted,
      exported: 'oldTermsCounted',
    },
    {
      id: 'forgetful',
      title: 'broken: it forgets its vote when it restarts',
      fault: 'a node loses its vote when it restarts.',
      conclusion:
        'a node that loses its vote can vote twice in one term and elect two leaders. Real Raft recovers its vote from disk.',
      system: voteForgotten,
      exported: 'voteForgotten',
    },
    {
      id: 'early',
      title: 'broken: it sends before it persists',
      fault: 'a node votes, requests votes and acknowledges entries before its writes are on disk.',
      conclusion:
        'a crash can undo a vote or an acknowledgement that other nodes rely on. Real Raft sends neither until it is on disk.',
      system: sendsBeforeDurable,
      exported: 'sendsBeforeDurable',
    },
  ].map(opened),
  look({ executor, machine }): NodeLook {
    const state = stateOf(executor!.core);
    const { log, durable, commitIndex, snapshot, recovery } = state;
    const nonVoter = state.role === 'follower' ? nonVoterRole(state) : null;
    return {
      role: recovery === null ? (nonVoter ?? ROLES[state.role]) : 'recovering',
      tone: recovery === null && nonVoter === null ? TONES[state.role] : 'aside',
      badge: `term ${state.term}`,
      isTimerHidden: state.role === 'leader',
      memory: saved(state, log.lastIndex),
      disk: saved(durable, durable.lastIndex),
      facts: [
        ['commitIndex', `${commitIndex}`],
        ['applied', wordsOf(machine).join(' ') || 'nothing'],
        ...(snapshot === null ? [] : [['snapshot', `of all up to ${snapshot.index}`] as const]),
        // The first members need no mention.
        ...(state.configurations.at(-1)!.index > 1
          ? [['members', configurationList(state.configuration)] as const]
          : []),
        ...(recovery === null
          ? []
          : [
              [
                'recovering',
                `the entries after ${recovery.keptIndex} are lost; no vote until the log is repaired`,
              ] as const,
            ]),
      ],
      cells: log.slice(log.firstIndex, log.lastIndex).map(({ index, term, kind, bytes }) => ({
        key: index,
        head: `${term}`,
        text: kind === 'command' ? new TextDecoder().decode(bytes) : MARKS[kind],
        isCommitted: index <= commitIndex,
        isDurable: index <= durable.lastIndex,
        title: `entry ${index}, term ${term}: ${
          kind === 'command' ? `“${new TextDecoder().decode(bytes)}”` : kind === 'noop' ? 'no-op' : kind
        }; ${index <= commitIndex ? 'committed' : 'not committed'}; ${
          index <= durable.lastIndex ? 'on disk' : 'not yet on disk'
        }`,
      })),
    };
  },
  label: labelOfMessage,
  changes: changesOf,
  brief,
  asks: (stage) => [
    { op: { propose: nextLetter(stage) }, title: `Propose ${nextLetter(stage)}` },
    { op: 'read', title: 'Read' },
    { op: 'snapshot', title: 'Snapshot' },
  ],
  askTitle: (op) => memberRequest(op as Op) ?? 'something else',
  isShown: isKnown,
  playsThrough: isElectionDue,
  canRot: true,
  restarts: restartsOf,
  timeoutTitle: ({ executor }) => (stateOf(executor!.core).role === 'leader' ? 'Heartbeat' : 'Time out'),
  budget: { crashes: 1_000, wipes: 1_000, drops: 1_000, repeats: 1_000 },
  intro: 'No node leads yet. Each ring is an election timer. Press Play.',
  tour,
  goals,
};
