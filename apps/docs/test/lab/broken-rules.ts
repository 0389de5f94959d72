/** For each numbered rule of the lab, edits of our solution that break only that rule. */
import type { Stage } from '../../course/lab/model.ts';
import { type Edit, edited, mistake, reference, type Solution } from './solutions.ts';

export interface BrokenRule extends Solution {
  readonly rule: number;
}

type Row = readonly [rule: number, title: string, ...edits: Edit[]];

/** A row without edits names one of the typical mistakes. */
const broken = (stage: Stage, rows: readonly Row[]): BrokenRule[] =>
  rows.map(([rule, title, ...edits]) => {
    const code = edits.length === 0 ? mistake(title).code : edited(reference(stage), ...edits);
    return { stage, rule, title, code };
  });

const FOLLOW = "role = 'follower';\n  resetElectionTimer();";
const REFUSE_OLD_TERM = 'if (m.term < currentTerm) return answer(false);';
const CHECK_LOG = /if \(log\[m\.prevLogIndex\].*/;
const VOTE = "send(from, { type: 'Vote', term: currentTerm, granted });";
const SAVE = 'save({ currentTerm, votedFor, log })';
const EXECUTE = 'execute(log[lastApplied].command);';

/** No run needs to fail these, because each gets advice that names its rule. */
export const PROBED: readonly BrokenRule[] = [
  ...broken(1, [
    [1, 'Ignores the term of a vote', ['m.term > currentTerm', "$& && m.type !== 'Vote'"]],
    [1, 'Ignores the term of a heartbeat’s reply', ['m.term > currentTerm', "$& && m.type !== 'Appended'"]],
    [1, 'Any higher term resets the timer', ['    votedFor = null;\n', '$&    resetElectionTimer();\n']],
    [1, 'A former leader has no timer', ["role = 'leader';", "$& clearTimer('election');"]],
    [2, 'Grants a vote for a lower term', ['m.term === currentTerm && isFree', 'isFree']],
    [2, 'A heartbeat of a lower term resets the timer', [REFUSE_OLD_TERM, 'resetElectionTimer(); $&']],
    [2, 'A RequestVote of a lower term resets the timer', [VOTE, 'if (m.term < currentTerm) resetElectionTimer(); $&']],
    [2, 'Does not answer a heartbeat of a lower term', ['return answer(false);', 'return;']],
    [2, 'Does not answer a RequestVote of a lower term', [VOTE, 'if (m.term === currentTerm) $&']],
    [
      3,
      'Draws its timeout only once',
      ['150 + Math.random() * 150', 'timeoutMs'],
      [/^/, 'const timeoutMs = 150 + Math.random() * 150;'],
    ],
    [
      4,
      'Asks one peer after the other',
      ['send(peer, request);', 'if (peers.length > 2 || peer === peers[currentTerm % 2]) $&'],
    ],
    [5, 'A granted vote does not reset the timer', ['votedFor = from;\n    resetElectionTimer();', 'votedFor = from;']],
    [5, 'A refused vote resets the timer', [VOTE, 'if (m.term === currentTerm) resetElectionTimer(); $&']],
    [5, 'Refuses a repeated request', [' || votedFor === from', '']],
    [7, 'The first heartbeat waits', ["'leader';\n  broadcast();", "'leader'; setTimer('heartbeat', 50);"]],
    [7, 'A former leader sends heartbeats', ["else if (role === 'leader') broadcast();", 'else broadcast();']],
    [8, 'A candidate ignores the winner', [FOLLOW, 'resetElectionTimer();']],
    [8, 'A candidate keeps its timer', [FOLLOW, "if (role === 'follower') resetElectionTimer(); role = 'follower';"]],
  ]),
  ...broken(2, [
    [1, 'nextIndex starts at 1', ['nextIndex[peer] = log.length', 'nextIndex[peer] = 1']],
    [3, 'prevLogTerm is the leader’s term', ['log[prevLogIndex].term', 'prevLogIndex === 0 ? 0 : currentTerm']],
    [4, 'A mismatch does not reset the timer', [FOLLOW, "role = 'follower';"], [CHECK_LOG, '$& resetElectionTimer();']],
    [7, 'nextIndex never rises', ['nextIndex[from] = matchIndex[from] + 1;', '']],
    [8, 'Backs up on a duplicate', ['m.index === nextIndex[from] - 1', 'nextIndex[from] > 1']],
    [
      11,
      'An outdated candidate resets the timer',
      [VOTE, 'if (m.term === currentTerm && !isUpToDate) resetElectionTimer(); $&'],
    ],
  ]),
  ...broken(3, [
    [2, 'Saves a new term only with a vote or entries', ['votedFor = null;\n    persist();', 'votedFor = null;']],
    [
      2,
      'Asks for votes before saving',
      ['new Set([id]);\n  persist();', 'new Set([id]);'],
      ['send(peer, request);', '$& persist();'],
    ],
    [4, 'Restarts as a candidate', ["let role = 'follower'", "let role = votedFor === id ? 'candidate' : 'follower'"]],
    [
      4,
      'Restores its commit index',
      [SAVE, 'save({ currentTerm, votedFor, log, commitIndex })'],
      ['\nresetElectionTimer();', '$& commit(load()?.commitIndex ?? 0);'],
    ],
  ]),
];

/** Each violates a property. */
export const FAILING: readonly BrokenRule[] = [
  ...broken(1, [
    [1, 'Leader never steps down'],
    [1, 'Keeps votedFor in a new term'],
    [1, 'Drops the message that brings a new term', ['    votedFor = null;\n', '$&    return;\n']],
    [2, 'Counts a vote from an old term'],
    [3, 'Fixed election timeout'],
    [4, 'No new timer after a split vote'],
    [4, 'Candidate does not record its own vote'],
    [5, 'Votes twice in a term'],
    [6, 'Half counts as a majority'],
    [6, 'Does not count its own vote', ['new Set([id])', 'new Set()']],
    [7, 'A leader starts elections', ["  if (role === 'leader') return;\n", '']],
    [8, 'Heartbeat does not reset the timer'],
  ]),
  ...broken(2, [
    [1, 'Keeps matchIndex between terms'],
    [
      2,
      'A follower appends a request',
      [
        "if (role !== 'leader') return;\n  log.push({ term: currentTerm, command });",
        "log.push({ term: currentTerm, command }); if (role !== 'leader') return;",
      ],
    ],
    [
      3,
      'Only a message with entries has the commit index',
      ['leaderCommit: commitIndex', 'leaderCommit: entries.length > 0 ? commitIndex : 0'],
    ],
    [4, 'Ignores prevLogTerm'],
    [5, 'Truncates on a stale AppendEntries'],
    [5, 'Overwrites but keeps the tail'],
    [6, 'Follower commits past the new entries'],
    [7, 'matchIndex from the current log'],
    [8, 'Never backs up'],
    [9, 'Figure 8'],
    [9, 'The leader does not count its own copy', ['1 + peers.filter', 'peers.filter']],
    [10, 'Applies only the newest entry'],
    [11, 'No up-to-date check'],
  ]),
  ...broken(3, [
    [1, 'votedFor is not saved'],
    [1, 'currentTerm is not saved'],
    [1, 'The log is not saved', [SAVE, 'save({ currentTerm, votedFor, log: [{ term: 0 }] })']],
    [2, 'Acknowledges before saving'],
    [2, 'Leader does not save its entry'],
    [3, 'Never loads', ['load() ?? ', '']],
    [
      4,
      'Does not apply its log again',
      [SAVE, 'save({ currentTerm, votedFor, log, lastApplied })'],
      ['let lastApplied = 0', 'let lastApplied = load()?.lastApplied ?? 0'],
    ],
  ]),
  ...broken(4, [
    [1, 'Stale read from the leader’s memory'],
    [2, 'Only the leader executes', [EXECUTE, "if (role === 'leader') $&"]],
    [
      2,
      'Does not apply a duplicate',
      [
        'apply(lastApplied, log[lastApplied].command);',
        'const { client, seq } = log[lastApplied].command; if (seq !== sessions[client]?.seq) $&',
      ],
    ],
    [3, 'Applies a retry twice'],
    [4, 'No reply to a duplicate'],
    [
      4,
      'A duplicate gets no result',
      ['value } = command;', '$& if (seq === sessions[client]?.seq) return reply(command);'],
    ],
  ]),
];
