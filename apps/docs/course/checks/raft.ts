/** Searches for two leaders or a lost entry, and then tries each rule on longer logs and larger clusters. */
import { explore } from '@dsys/check';
import { number } from '../../demos/kit/format.ts';
import type { Picture } from '../model.ts';
import { type Check, reject, type Solution } from '../worker/solution.ts';
import {
  COMMANDS,
  grantsVote,
  hasCommand,
  isLeader,
  MAX_TERM,
  type Node,
  newNode,
  raftModel,
  type State,
} from './raft-model.ts';
import { range } from './range.ts';
import { replay } from './replay.ts';

/** The terms of each log's entries. The logs are ordered from the least to the most up to date. */
const LOGS = [[], [1], [1, 1], [1, 1, 1, 1], [1, 2], [1, 2, 2], [3]];

function draw({ nodes, commits }: State): Picture {
  const rows = nodes.map((node) => ({
    cells: [
      { text: `${node.id}${isLeader(node) ? ' leads' : ' in'} term ${node.term}`, isMarked: isLeader(node) },
      ...node.log.map(({ command, term }) => ({
        text: `${command}, term ${term}${hasCommand(commits, command) ? ' ✓' : ''}`,
        colour: COMMANDS.indexOf(command),
      })),
    ],
  }));
  return { type: 'cells', columns: 1 + COMMANDS.length, rows };
}

/** Describes a violation of election safety or of leader completeness. */
function problemIn({ nodes, commits }: State): string | null {
  const leaders = nodes.filter(isLeader);
  for (const { id, term, log } of leaders) {
    const rival = leaders.find((other) => other.id !== id && other.term === term);
    if (rival) return `Two leaders: ${id} and ${rival.id} both won term ${term}, because a node voted twice.`;

    const lost = commits.find((commit) => commit.term < term && !hasCommand(log, commit.command));
    if (lost)
      return `A lost entry: ${lost.command} was committed (✓), but ${id} leads term ${term} without it, and will overwrite it. Either the commit came too early, or ${id} should not have won.`;
  }
  return null;
}

function checkSafety(solution: Solution): string {
  const model = raftModel(solution);
  const { violation, states } = explore(model, { invariants: { safety: (state) => problemIn(state) === null } });
  if (violation) {
    reject({
      text: `${problemIn(violation.state)} Each row shows a node and its log. Messages that are not mentioned are lost.`,
      steps: replay(model, violation.path, draw),
    });
  }
  return `No term has two leaders, and no committed entry is lost, in ${number(states)} states of three nodes with up to ${MAX_TERM} terms and ${COMMANDS.length} entries.`;
}

function checkVotes(solution: Solution): string {
  const nodeOf = (id: string, terms: number[]): Node => ({
    ...newNode(id),
    log: terms.map((term) => ({ command: '', term })),
  });
  const rowOf = (name: string, terms: number[]) => ({
    label: `${name}’s log${terms.length === 0 ? ' is empty.' : ''}`,
    cells: terms.map((term) => ({ text: `term ${term}`, colour: term })),
  });

  for (const [v, voter] of LOGS.entries()) {
    for (const [c, candidate] of LOGS.entries()) {
      const isUpToDate = c >= v;
      if (grantsVote(solution, nodeOf('A', voter), nodeOf('B', candidate)) === isUpToDate) continue;
      reject({
        text: isUpToDate
          ? 'No leader: a node that has not voted refuses a candidate whose log is at least as up to date as its own. If the third node is down, the election fails.'
          : 'A lost entry: the voter’s last entry may be committed, but it votes for a candidate whose log is behind.',
        picture: { type: 'cells', columns: 4, rows: [rowOf('The voter', voter), rowOf('The candidate', candidate)] },
      });
    }
  }
  return `For ${LOGS.length ** 2} pairs of logs, exactly the up-to-date candidates get the vote.`;
}

function checkCommits(solution: Solution): string {
  for (const clusterSize of [3, 4, 5, 6, 7]) {
    for (let copies = 1; copies <= clusterSize; copies++) {
      const isMajority = copies > clusterSize / 2;
      if (
        solution.boolean('canCommit', [
          { term: 2, copies },
          { term: 2, clusterSize },
        ]) === isMajority
      )
        continue;

      const cells = range(clusterSize).map((i) => (i < copies ? { text: 'x', colour: 0 } : { text: '–' }));
      reject({
        text: isMajority
          ? `No progress: ${copies} of ${clusterSize} nodes have an entry from the leader’s own term, but it is not committed. If the rest are down, the client waits forever.`
          : `An early commit: only ${copies} of ${clusterSize} nodes have the entry. Raft commits an entry only when more than half of the nodes have it.`,
        picture: {
          type: 'cells',
          columns: clusterSize,
          rows: [{ cells }],
          caption: 'The nodes, and their copies of the entry x.',
        },
      });
    }
  }
  return 'With 3 to 7 nodes, an entry of the current term commits as soon as a majority has it.';
}

export const raft: Check = { Safety: checkSafety, Elections: checkVotes, Commits: checkCommits };
