/** Correct solutions to the Raft lab, and typical mistakes. Most are edits of the solutions that readers get. */
import { readFileSync } from 'node:fs';
import type { CheckRequest, Stage } from '../../course/lab/model.ts';

export interface Solution extends CheckRequest {
  readonly title: string;
}

export interface Mistake extends Solution {
  /** The property that the default seeds report in the mistake's stage. */
  readonly property: string;
}

export type Edit = readonly [before: string | RegExp, after: string];

const read = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8');

export const STARTER = read('../../course/lab/solutions/starter.js');
export const reference = (stage: Stage): string => read(`../../course/lab/solutions/stage-${stage}.js`);
const OTHER = read('other-solution.js');

export function edited(code: string, ...edits: readonly Edit[]): string {
  return edits.reduce((text, [before, after]) => {
    const result = text.replace(before, after);
    if (result === text) throw new Error(`The solution no longer contains ${before}. Update the edit.`);
    return result;
  }, code);
}

const TIMEOUT = '150 + Math.random() * 150';
const HEARTBEAT = "'heartbeat', 50";
const FOLLOW = "role = 'follower';\n  resetElectionTimer();";
const VOTE = "send(from, { type: 'Vote', term: currentTerm, granted });";
const UP_TO_DATE = /isUpToDate = .*/;
const MERGE = 'if (log[index]?.term !== entry.term) log.splice(index, Infinity, entry);';
const FIRST_INDEX = 'let index = m.prevLogIndex;';
const NEXT_INDEX = 'nextIndex[from] = matchIndex[from] + 1;';
const SAVE = 'save({ currentTerm, votedFor, log })';
const IS_NEW = 'seq > (sessions[client]?.seq ?? 0)';
const APPEND = '  log.push({ term: currentTerm, command });';
const READ = "return reply(command, data[command.key] ?? '');";
const VOTE_UNSAVED: Edit = ['votedFor = from;\n    persist();', 'votedFor = from;'];
const CANDIDACY_UNSAVED: Edit = ['votes = new Set([id]);\n  persist();', 'votes = new Set([id]);'];

/** A correct change. Without it, every message reaches the end of the log, which makes one mistake harmless. */
const EMPTY_HEARTBEATS: readonly Edit[] = [
  ["'leader') broadcast();", "'leader') broadcast(true);"],
  [/broadcast\(\) \{\n(.*)replicate\(peer\)/, 'broadcast(isEmpty) {\n$1replicate(peer, isEmpty)'],
  ['function replicate(peer) {', 'function replicate(peer, isEmpty) {'],
  ['const entries = log', 'const entries = isEmpty ? [] : log'],
  [NEXT_INDEX, '$& if (nextIndex[from] <= lastIndex()) replicate(from);'],
];

/** A correct change: committed entries are applied from a periodic timer. */
const applier = (ms: number): Edit[] => [
  ['commitIndex = Math.max(commitIndex, index);', `$&\n}\nfunction applyCommitted() {\n  setTimer('apply', ${ms});`],
  ['export function onTimer(name) {', `setTimer('apply', ${ms});\n$& if (name === 'apply') return applyCommitted();`],
];

/** Commits the median of the match indexes, which are sorted with this comparison. */
const median = (comparison: string): Edit => [
  /function advanceCommitIndex.*?\n}\n/s,
  `function advanceCommitIndex() {
    const n = [lastIndex(), ...peers.map((peer) => matchIndex[peer])].sort(${comparison})[peers.length >> 1];
    if (log[n].term === currentTerm) commit(n);
  }\n`,
];

const NO_TERM_CHECK: Edit = ['if (m.term < currentTerm) return answer(false);', ''];
const ANY_TERM_COMMITS: Edit = [' && log[n].term === currentTerm', ''];
const INDEX_IN_EVERY_REFUSAL: Edit = ['return answer(false);', 'return answer(false, m.prevLogIndex);'];

const variant = (title: string, ...edits: readonly Edit[]): Solution => ({
  title,
  stage: 4,
  code: edited(reference(4), ...edits),
});

/** Each passes all stages, without advice. */
export const CORRECT: readonly Solution[] = [
  variant('Our solution'),
  { title: 'Other style', stage: 4, code: OTHER },
  variant('Empty heartbeats', ...EMPTY_HEARTBEATS),
  variant('Timeouts of 700 to 1,000 ms', [TIMEOUT, '700 + Math.random() * 300'], [HEARTBEAT, "'heartbeat', 200"]),
  variant('Timeouts of 100 to 150 ms', [TIMEOUT, '100 + Math.random() * 50'], [HEARTBEAT, "'heartbeat', 25"]),
  variant('Backs up only at the next heartbeat', ['-= 1;\n    replicate(from);', '-= 1;']),
  variant('Applies a median from a timer', median('(a, b) => a - b'), ...applier(10)),
  variant('Rule 8 word for word', INDEX_IN_EVERY_REFUSAL, [
    'nextIndex[from] -= 1',
    'nextIndex[from] = Math.max(1, m.index)',
  ]),
];

const RESET_ON_HIGHER_TERM: Edit = ['    votedFor = null;\n', '$&    resetElectionTimer();\n'];

/** Each passes all stages, but departs from a rule in a way that real implementations do too. */
export const ADVISED: readonly Solution[] = [
  variant('Saves a new term only with a vote or entries', ['votedFor = null;\n    persist();', 'votedFor = null;']),
  variant('Asks for votes before saving', CANDIDACY_UNSAVED, ['send(peer, request);', '$& persist();']),
  variant('Any RequestVote resets the timer', [VOTE, 'resetElectionTimer(); $&']),
  variant('Any higher term resets the timer', RESET_ON_HIGHER_TERM),
  variant(
    'Any higher term resets a timer of 950 to 1,000 ms',
    RESET_ON_HIGHER_TERM,
    [TIMEOUT, '950 + Math.random() * 50'],
    [HEARTBEAT, "'heartbeat', 300"],
  ),
];

type Row = readonly [title: string, property: string, ...edits: Edit[]];

const mistakes = (stage: Stage, code: string, rows: readonly Row[]): Mistake[] =>
  rows.map(([title, property, ...edits]) => ({ title, stage, property, code: edited(code, ...edits) }));

const EMERGES = 'A Leader Emerges';
const ELECTION = 'Election Safety';
const OLD_TERMS = 'Old Terms Are Refused';
const MACHINE = 'State Machine Safety';
const LINEAR = 'Linearizability';

export const MISTAKES: readonly Mistake[] = [
  ...mistakes(1, reference(1), [
    ['Fixed election timeout', EMERGES, [TIMEOUT, '200']],
    ['Heartbeat does not reset the timer', 'A Leader Stays', [FOLLOW, "role = 'follower';"]],
    ['Heartbeats slower than the timeout', 'A Leader Stays', [HEARTBEAT, "'heartbeat', 400"]],
    ['No new timer after a split vote', EMERGES, ['startElection() {\n  resetElectionTimer();', 'startElection() {']],
    ['Leader never steps down', ELECTION, ["role = 'follower';\n    votedFor", "if (role !== 'leader') $&"]],
    ['Votes twice in a term', ELECTION, [' && isFree', '']],
    ['Keeps votedFor in a new term', EMERGES, ['    votedFor = null;\n', '']],
    ['Clears votedFor on a heartbeat', ELECTION, [FOLLOW, '$& votedFor = null;']],
    ['Candidate does not record its own vote', ELECTION, ['votedFor = id;', 'votedFor = null;']],
    ['Counts a vote from an old term', ELECTION, ["'candidate' || m.term !== currentTerm", "'candidate'"]],
    ['Counts a duplicated vote', ELECTION, ['votes.add(from)', 'votes.add(votes.size)']],
    ['Keeps votes between elections', ELECTION, ['votes = new Set([id])', 'votes.add(id)']],
    ['Half counts as a majority', ELECTION, ['count > (peers', 'count >= (peers']],
    ['Obeys a heartbeat of an old term', OLD_TERMS, NO_TERM_CHECK],
    ['Only a candidate obeys it', OLD_TERMS, NO_TERM_CHECK, [FOLLOW, "if (role === 'candidate') $&"]],
    ['Adopts a lower term', 'Terms Only Grow', ['m.term > currentTerm', 'm.term !== currentTerm']],
  ]),
  ...mistakes(2, reference(2), [
    ['No up-to-date check', MACHINE, [' && isUpToDate', '']],
    ['Up to date means longer', MACHINE, [UP_TO_DATE, 'isUpToDate = m.lastLogIndex >= lastIndex();']],
    ['Up to date ignores length', MACHINE, [UP_TO_DATE, 'isUpToDate = m.lastLogTerm >= lastTerm();']],
    [
      'Up to date needs both term and length',
      EMERGES,
      [' > lastTerm() || (m.lastLogTerm === lastTerm() && ', ' >= lastTerm() && ('],
    ],
    ['Accepts AppendEntries of an old term', MACHINE, NO_TERM_CHECK],
    ['Ignores prevLogTerm', MACHINE, ['log[m.prevLogIndex]?.term !== m.prevLogTerm', 'm.prevLogIndex > lastIndex()']],
    ['Heartbeats skip the log check', 'No Exception', ['log[m.prevLogIndex]?.term', 'm.entries.length > 0 && $&']],
    ['Reads past the end of the log', 'No Exception', ['log[m.prevLogIndex]?.term', 'log[m.prevLogIndex].term']],
    ['Truncates on a stale AppendEntries', MACHINE, [FIRST_INDEX, '$& log.length = index + 1;']],
    ['Never truncates a conflict', MACHINE, [MERGE, 'if (index > lastIndex()) log.push(entry);']],
    ['Overwrites but keeps the tail', MACHINE, [MERGE, 'log[index] = entry;']],
    [
      'Follower commits past the new entries',
      MACHINE,
      ...EMPTY_HEARTBEATS,
      ['m.leaderCommit, index', 'm.leaderCommit, lastIndex()'],
    ],
    ['matchIndex from the current log', MACHINE, ['Math.max(matchIndex[from], m.index)', 'lastIndex()']],
    ['Acts on a reply from an old term', 'No Exception', ["'leader' || m.term !== currentTerm", "'leader'"]],
    ['Keeps matchIndex between terms', 'No Exception', ['matchIndex[peer] = 0', 'matchIndex[peer] ??= 0']],
    ['Backs up on every rejection', 'No Exception', [' if (m.index === nextIndex[from] - 1)', '']],
    ['Never backs up', 'Commands Are Applied', ['nextIndex[from] -= 1;\n    replicate(from);', '']],
    ['Backs up below index 1', 'No Exception', INDEX_IN_EVERY_REFUSAL],
    ['Figure 8', MACHINE, ANY_TERM_COMMITS],
    ['Figure 8, applied from a timer of 10 ms', MACHINE, ANY_TERM_COMMITS, ...applier(10)],
    ['Figure 8, applied from a timer of 100 ms', MACHINE, ANY_TERM_COMMITS, ...applier(100)],
    ['Sorts the match indexes as text', MACHINE, median('')],
    ['Compares an entry’s term with the message’s', MACHINE, ['?.term !== entry.term', '?.term !== m.term']],
    ['Commits on one acknowledgement', MACHINE, ['isMajority(copies)', 'copies > 1']],
    ['Applies only the newest entry', 'Apply Order', ['lastApplied += 1', 'lastApplied = commitIndex']],
    ['Endless loop', 'Termination', ['n > commitIndex; n--', 'n > commitIndex; ']],
    ['Message storm', 'Message Budget', [NEXT_INDEX, '$& replicate(from);']],
  ]),
  ...mistakes(3, reference(3), [
    ['votedFor is not saved', ELECTION, [SAVE, 'save({ currentTerm, votedFor: null, log })']],
    ['currentTerm is not saved', ELECTION, [SAVE, 'save({ currentTerm: lastTerm(), votedFor, log })']],
    ['No save after granting a vote', ELECTION, VOTE_UNSAVED],
    [
      'Saves a vote only together with a new term',
      ELECTION,
      VOTE_UNSAVED,
      ['votedFor = null;\n    persist();', 'votedFor = null; m.isNewTerm = true; persist();'],
      [VOTE, 'if (m.isNewTerm) persist(); $&'],
    ],
    ['No save on becoming candidate', ELECTION, CANDIDACY_UNSAVED],
    ['Votes before saving', ELECTION, VOTE_UNSAVED, [VOTE, '$& persist();']],
    ['Acknowledges before saving', MACHINE, ['persist();\n  answer(true, index);', 'answer(true, index); persist();']],
    ['Follower does not save entries', MACHINE, ['persist();\n  answer(true', 'answer(true']],
    ['Leader does not save its entry', MACHINE, [`${APPEND}\n  persist();`, APPEND]],
    [
      'Saves only if the log grew',
      MACHINE,
      [FIRST_INDEX, '$& const { length } = log;'],
      ['persist();\n  answer(true', 'if (log.length > length) $&'],
    ],
  ]),
  ...mistakes(4, reference(4), [
    ['Applies a retry twice', LINEAR, [IS_NEW, 'true']],
    ['Detects only the latest duplicate', LINEAR, [IS_NEW, 'seq !== sessions[client]?.seq']],
    [
      'Deduplicates only on arrival',
      LINEAR,
      [IS_NEW, 'true'],
      [APPEND, 'const last = sessions[command.client];\n$&'],
      [APPEND, 'if (command.seq === last?.seq) return reply(command, last.result);\n$&'],
      [APPEND, 'if (command.seq < last?.seq) return;\n$&'],
    ],
    ['One session for all clients', LINEAR, [/sessions\[client\]/g, 'sessions[0]']],
    [
      'No reply to a duplicate',
      'Requests Are Answered',
      ['value } = command;', '$& if (seq <= sessions[client]?.seq) return;'],
    ],
    ['Stale read from the leader’s memory', LINEAR, [APPEND, `if (command.op === 'get') ${READ}\n$&`]],
    [
      'Stale read, after a commit in its term',
      LINEAR,
      [APPEND, `if (command.op === 'get' && log[commitIndex].term === currentTerm) ${READ}\n$&`],
    ],
    [
      'Replies before the commit',
      LINEAR,
      [`${APPEND}\n  persist();`, "$& if (command.op === 'append') reply(command);"],
    ],
    [
      'Replies by index after losing office',
      LINEAR,
      ['const data = {};', '$& const waiting = {};'],
      [APPEND, '$& waiting[lastIndex()] = command;'],
      [/if \(seq === sessions.*/, 'if (waiting[lastApplied]) reply(waiting[lastApplied], sessions[client].result);'],
    ],
  ]),
  ...mistakes(1, OTHER, [['Other style: votes twice', ELECTION, ["!['', from].includes(this.disk.choice) || ", '']]]),
  ...mistakes(2, OTHER, [
    ['Other style: Figure 8', MACHINE, ["if (this.epochAt(agreed('stored')) === this.disk.epoch) ", '']],
    [
      'Other style: Figure 8, behind a no-op and batches of 32',
      MACHINE,
      ["if (this.epochAt(agreed('stored')) === this.disk.epoch) ", ''],
      ['after + 2)', 'after + 32)'],
    ],
    [
      'Other style: truncates on a stale message',
      MACHINE,
      [/if \(fresh >= 0\) .*/, 'entries.splice(after, entries.length, ...batch);'],
    ],
  ]),
  ...mistakes(3, OTHER, [
    ['Other style: vote is not saved', ELECTION, ['choice = from;\n    save(this.disk);', 'choice = from;']],
    ['Other style: leader does not save', MACHINE, ['this.beat();\n    save(this.disk);', 'this.beat();']],
  ]),
  ...mistakes(4, OTHER, [
    ['Other style: reads without a quorum', LINEAR, [" && this.reads[0].round <= agreed('round')", '']],
    [
      'Other style: reads before its no-op commits',
      LINEAR,
      ['if (this.epochAt(this.decided) !== this.disk.epoch) return;', ''],
    ],
  ]),
];

/** Makes our solution count the ticks of one periodic timer, as etcd does, at the shortest interval that the lab allows. */
export const withTicks = (code: string): string =>
  edited(
    code,
    [/setTimer\(/g, 'countDown('],
    ['export function onTimer', 'function onZero'],
    [
      /^/,
      `const remaining = new Map();
      const countDown = (name, ms) => remaining.set(name, Math.ceil(ms / 10));
      export function onTimer() {
        setTimer('tick', 10);
        for (const [name, ticks] of [...remaining]) remaining.set(name, ticks - 1);
        for (const [name, ticks] of [...remaining]) if (ticks === 0) onZero(name);
      }
      setTimer('tick', 10);`,
    ],
  );

export const mistake = (title: string): Mistake => MISTAKES.find((each) => each.title === title)!;
