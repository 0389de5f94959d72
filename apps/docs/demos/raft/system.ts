/**
 * The simulated Raft system: the real core, a word list as its state machine, and monitors for the five safety
 * properties.
 */
import type { Protocol } from '@dsys/core';
import { type Member, type RaftOptions, type RaftTypes, raft } from '@dsys/raft';
import type { System } from '@dsys/sim';
import { countsOldTerms, forgetsItsVote, sendsEarly } from './broken.ts';
import { figure8 } from './figure8.ts';
import { changedTo, SPARES } from './members.ts';
import { properties } from './properties.ts';
import { maxVersionOf, RELEASES, softwareOf } from './releases.ts';
import { wordList, wordsOf } from './word-list.ts';

/** A client's request to a node. A snapshot is not answered. */
export type Op =
  /** To add a word to the list, to read the list, to take a snapshot of it. */
  | { readonly propose: string }
  | 'read'
  | 'snapshot'
  /** To change the members, by their ids; to hand on the lead. */
  | { readonly voters: readonly string[]; readonly learners: readonly string[] }
  | { readonly transfer: string };

const memberOf = (id: string): Member => ({ id, incarnation: 1, address: id });

const CORRECT: Protocol<RaftTypes> = raft({ cluster: 'demo' });

/** As in Figure 2: no pre-vote, and a leader steps down only when it sees a higher term. One entry per message. */
const PAPER: Partial<RaftOptions> = {
  electionTimeoutMs: { min: 300, max: 600 },
  seed: 824, // Of the timeouts that the nodes draw, n1 has the shortest, n2 the next.
  preVote: false,
  checkQuorum: false,
  appendBytes: 1,
  snapshotAfterBytes: null, // Snapshots are taken only on request, and discard the log that they cover.
  keepBytes: 0,
  hungDiskMs: 86_400_000, // A disk takes as long as one likes.
  maxDiskBackoffMs: 0,
  commitAnnounceMs: 86_400_000, // Heartbeats keep their rhythm, and shared links their timing.
};

/** Nodes n1, n2 and so on: `initialCount` of them begin the cluster. */
export function raftSystem(
  initialCount: number,
  options: Partial<RaftOptions> = {},
  protocol: Protocol<RaftTypes> = CORRECT,
): System<RaftTypes, Op> {
  const nodes = Array.from({ length: initialCount + SPARES }, (_, i) => `n${i + 1}`);
  const initial = nodes.slice(0, initialCount);
  const bootstrap = { voters: initial.map(memberOf), outgoing: null, learners: [] };
  return {
    name: 'raft',
    protocol,
    nodes,
    enforcesPeers: false, // The page shows only Raft's own timers and messages, and not the peer exchange.
    options: (id) => ({ ...PAPER, bootstrap: initial.includes(id) ? bootstrap : null, ...options }),
    machine: () => wordList([]),
    monitors: [...properties, figure8],
    workload: {
      next: () => 'read',
      describe(op) {
        if (typeof op === 'string') return { f: op };
        if ('transfer' in op) return { f: 'transfer', value: op.transfer };
        return 'voters' in op ? { f: 'change', value: [op.voters, op.learners] } : { f: 'propose', value: op.propose };
      },
      input(op, ref) {
        if (op === 'snapshot') return { type: 'takeSnapshot' };
        if (op === 'read') return { type: 'read', ref };
        if ('transfer' in op) return { type: 'transfer', ref, to: op.transfer };
        if ('voters' in op) {
          const target = { voters: op.voters.map(memberOf), learners: op.learners.map(memberOf) };
          return { type: 'changeMembers', ref, target };
        }
        return { type: 'propose', commands: [{ ref, bytes: new TextEncoder().encode(op.propose) }] };
      },
      outcome(_op, answer, machine) {
        switch (answer.outcome) {
          case 'applied':
            return { type: 'ok', value: new TextDecoder().decode(answer.result) };
          case 'readable':
            return { type: 'ok', value: wordsOf(machine).join(' ') || 'nothing yet' };
          case 'changed':
            return { type: 'ok', value: changedTo(answer.configuration.voters.map(({ id }) => id)) };
          case 'transferred':
            return { type: 'ok', value: `${answer.to} leads` };
          case 'unknown':
            return { type: 'info' };
          case 'refused':
            return { type: 'fail', value: answer.message };
          case 'not-leader':
            return { type: 'fail', value: answer.hint === null ? 'no leader is known' : `ask ${answer.hint}` };
          default:
            return { type: 'fail', value: answer.outcome };
        }
      },
    },
  };
}

export const threeNodes: System<RaftTypes, Op> = raftSystem(3);
export const fiveNodes: System<RaftTypes, Op> = raftSystem(5);
/** As the package is by default. */
export const withPreVote: System<RaftTypes, Op> = raftSystem(3, { preVote: true, checkQuorum: true });
/** Its nodes can be restarted as the next release, and back. */
export const twoReleases: System<RaftTypes, Op> = {
  ...raftSystem(3, {}, RELEASES.newer),
  software: softwareOf,
  options: (id, start) => ({ ...threeNodes.options(id, start), maxVersion: maxVersionOf(start) }),
};
export const oldTermsCounted: System<RaftTypes, Op> = raftSystem(3, {}, countsOldTerms(CORRECT));
export const voteForgotten: System<RaftTypes, Op> = raftSystem(3, {}, forgetsItsVote(CORRECT));
export const sendsBeforeDurable: System<RaftTypes, Op> = raftSystem(3, {}, sendsEarly(CORRECT));
