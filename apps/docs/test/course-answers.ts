/** Right and wrong answers to the exercises. The starter and the first solution come from each exercise's page. */
import { readText } from '../build/page-files.ts';

export function blocksOf(exercise: string): { starter: string; solution: string } {
  const blocks = Array.from(
    readText(`apps/docs/course/${exercise}.md`).matchAll(/^```js\n(.*?)\n```/gms),
    ([, code]) => code!,
  );
  return { starter: blocks[0]!, solution: blocks.at(-1)! };
}

interface Answers {
  /** A correct solution that works differently from the page's. */
  readonly alternative: string;
  /** The counterexample to the starter code. */
  readonly starter: RegExp;
  /** Code that returns the right types, but does no work. */
  readonly idle: readonly [code: string, counterexample: RegExp];
  /** Edits of the page's solution. */
  readonly mistakes: Record<string, readonly [from: string | RegExp, to: string, counterexample: RegExp]>;
}

export const ANSWERS: Record<string, Answers> = {
  'consistent-hashing': {
    alternative: `export const owner = (points, key) => points[points.filter((p) => p.position < key).length % points.length].node;
      export const pointsOf = (node, hash) => [...Array(100).keys()].map((i) => hash(i + ':' + node));`,
    starter: /keys moved needlessly/,
    idle: ["export const owner = () => 'A'; export const pointsOf = () => [0];", /position 11 to A.* B’s, at 35/],
    mistakes: {
      'skipping a point at the key': ['>=', '>', /position 10 to B/],
      'not wrapping around': ['points[0]', 'points.at(-1)', /position 61 to C/],
      'too few points': ['200', '3', /uneven.*many points/],
      'the same points for all nodes': [/hash\(`.*`\)/, 'hash(i)', /same position/],
      'no separator after the name': [/hash\(`.*`\)/, 'hash(node + i)', /cache-1 and cache-11 share/],
      'adjacent points': [/hash\(`.*`\)/, 'hash(node) + i', /scattered/],
    },
  },
  'bloom-filter': {
    alternative: `const places = (bits, key, hash) => [1, 2, 3, 4].map((i) => (hash(key, 0) + i * hash(key, 1)) % bits.length);
      export const add = (bits, key, hash) => places(bits, key, hash).forEach((i) => (bits[i] = 1));
      export const has = (bits, key, hash) => places(bits, key, hash).every((i) => bits[i]);`,
    starter: /false negative.*“ant”/,
    idle: ['export const add = () => {}; export const has = () => true;', /true for 100\s%/],
    mistakes: {
      'one hash': ['= 7', '= 1', /false positives.*half/],
      'thirty hashes': ['= 7', '= 30', /false positives.*half/],
      'toggling bits': ['] = 1', '] ^= 1', /false negative/],
      'accepting any set bit': [/0\) return false;(.*)true/s, '1) return true;$1false', /A single 0/],
    },
  },
  'count-min-sketch': {
    alternative: `export function estimate(rows, key, columnOf) {
      let best = Infinity;
      for (const i in rows) if (rows[i][columnOf(key, i)] < best) best = rows[i][columnOf(key, i)];
      return best;
    }`,
    starter: /Too high/,
    idle: ['export const estimate = () => 0;', /underestimate.*400 times/],
    mistakes: {
      'the maximum': ['min', 'max', /Too high/],
      'the mean': ['Math.min(...counters)', 'counters.reduce((a, b) => a + b) / rows.length', /Too high/],
      'one column for all rows': ['key, i)', 'key, 0)', /underestimate/],
      'sorting numbers as text': ['Math.min(...counters)', 'counters.sort()[0]', /Too high/],
    },
  },
  hyperloglog: {
    alternative: `export function add(registers, i, bits) { while (!bits.slice(0, registers[i]).includes('1')) registers[i]++; }
      export function merge(a, b) { b.forEach((rank, i) => { if (rank > a[i]) a[i] = rank; }); return a; }`,
    starter: /duplicate counted/,
    idle: ['export const add = () => {}; export const merge = (a) => a;', /miscounted/],
    mistakes: {
      'overwriting a register': ['Math.max(registers[index], rank)', 'rank', /duplicate counted/],
      'counting from 0': [' + 1', '', /miscounted/],
      'adding registers': ['Math.max(rank, b[i])', 'rank + b[i]', /counts too many/],
      'averaging registers': ['Math.max(rank, b[i])', '(rank + b[i]) / 2', /lost visitors/],
    },
  },
  cap: {
    alternative: `const fresh = (n, r) => ({ r, w: n + 1 - r });
      export const accounts = (n) => fresh(n, Math.ceil(n / 2)); export const cart = () => ({ r: 1, w: 1 }); export const prices = (n) => fresh(n, 2);`,
    starter: /stale read/,
    idle: [
      'export const accounts = (n) => ({ r: n, w: n }); export const cart = accounts; export const prices = accounts;',
      /refused write/,
    ],
    mistakes: {
      'half as a majority': ['Math.floor(n / 2) + 1', 'Math.ceil(n / 2)', /stale read: with n = 4/],
      'two reads for the cart': ['r: 1', 'r: 2', /refused read/],
      'writing prices everywhere': ['r: 2, w: n - 1', 'r: 1, w: n', /refused write.*4 of 5/],
      'reading a distant replica': ['r: 2', 'r: 3', /slow read.*40 ms/],
    },
  },
  paxos: {
    alternative: `export const onPrepare = (a, ballot) => (a.promised = Math.max(a.promised, ballot)) === ballot;
      export function onAccept(a, ballot, value) { if (ballot === a.promised) a.vote = { value, ballot }; return ballot === a.promised; }
      export const chooseValue = (votes, value) => votes.reduce((a, b) => (b.ballot > a.ballot ? b : a), { ballot: 0, value }).value;`,
    starter: /Two values/,
    idle: [
      'export const onPrepare = () => false; export const onAccept = () => false; export const chooseValue = (_, own) => own;',
      /chose nothing/,
    ],
    mistakes: {
      'forgetting a promise': ['acceptor.promised = ballot;', '', /Two values/],
      'voting without promising': [/acceptor.promised = ballot;(?=\s+acceptor.vote)/, '', /Two values/],
      'taking the first vote': [/\.toSorted.*/, ';', /Two values/],
      'never changing the value': [
        'ballot < acceptor.promised',
        '$& || (acceptor.vote?.value ?? value) !== value',
        /Ballot 4 chose nothing/,
      ],
      'keeping the old ballot of a value': ['acceptor.vote =', 'if (acceptor.vote?.value !== value) $&', /Two values/],
      'sorting votes by value': ['b.ballot - a.ballot', 'a.value.localeCompare(b.value)', /Two values/],
      'comparing only two votes': ['votes.toSorted', 'votes.slice(0, 2).toSorted', /With 5 acceptors/],
      'comparing each vote with the first': [
        /\[latest\] = .*/,
        'latest = votes.findLast((vote) => vote.ballot > votes[0].ballot) ?? votes[0];',
        /With 5 acceptors/,
      ],
      'taking the most common value': [
        'b.ballot - a.ballot',
        'votes.filter((v) => v.value === b.value).length - votes.filter((v) => v.value === a.value).length || $&',
        /With 5 acceptors/,
      ],
      'comparing only three votes': ['votes.toSorted', 'votes.slice(0, 3).toSorted', /With 7 acceptors/],
      'refusing the promised ballot': ['ballot < ', 'ballot <= ', /chose nothing/],
    },
  },
  raft: {
    alternative: `export const grantVote = (v, c) => !v.votedFor && (c.lastTerm - v.lastTerm || c.lastIndex - v.lastIndex) >= 0;
      export const canCommit = (e, l) => e.copies === l.clusterSize || (e.term >= l.term && 2 * e.copies > l.clusterSize);`,
    starter: /Two leaders/,
    idle: ['export const grantVote = () => false; export const canCommit = () => false;', /No leader/],
    mistakes: {
      'committing an entry of an earlier term': ['entry.term === leader.term && ', '', /lost entry: x.*term 4/],
      'voting twice': [/if \(voter.votedFor.*/, '', /Two leaders/],
      'comparing only lengths': ['candidate.lastTerm !== voter.lastTerm', 'false', /lost entry/],
      'comparing only terms': ['candidate.lastIndex >= voter.lastIndex', 'true', /lost entry/],
      'requiring a newer and longer log': [
        '> voter.lastTerm',
        '$& && candidate.lastIndex >= voter.lastIndex',
        /No leader/,
      ],
      'committing on half': ['copies >', 'copies >=', /only 2 of 4/],
      'waiting for all nodes': ['> leader.clusterSize / 2', '=== leader.clusterSize', /No progress/],
    },
  },
  'byzantine-generals': {
    alternative:
      "export const decide = (order, relayed) => [order, ...relayed].map((each) => each ?? 'retreat').sort()[1];",
    starter: /army is split/,
    idle: ["export const decide = () => 'retreat';", /disobeyed/],
    mistakes: {
      'ignoring the commander': ['[order, ...relayed]', 'relayed', /army is split/],
      'requiring unanimity': ['> orders.length / 2', '=== orders.length', /disobeyed/],
      'counting silence as attack': ["=== 'attack'", "!== 'retreat'", /army is split/],
      'obeying in a tie': [
        'return',
        "if (2 * attacks === orders.length) return order ?? 'retreat'; return",
        /army is split/,
      ],
    },
  },
  pbft: {
    alternative: `export const quorumSize = (n, f) => n - f;
      export function acceptResult(replies, f) {
        const latest = [...new Map(replies.map(({ from, result }) => [from, result])).values()].sort();
        return latest.find((result, i) => latest[i + f] === result) ?? null;
      }`,
    starter: /accepted lie: with n = 5/,
    idle: ['export const quorumSize = (n) => n; export const acceptResult = () => null;', /No progress/],
    mistakes: {
      '2f + 1 for any size': ['Math.floor((n + f) / 2)', '2 * f', /accepted lie: with n = 5/],
      'counting messages': ['senders.size', 'matching.length', /believed “unpaid”/],
      'two replies for any f': ['size > f', 'size > 1', /f = 2, your client believed/],
      'waiting for a quorum': ['size > f', 'size > 2 * f', /needless wait/],
    },
  },
  flp: {
    alternative: `export function endRound(proposals, bit, coin) {
      const bits = proposals.filter((each) => each !== null);
      return { bit: bits.length > 0 ? bits[0] : bit ^ (coin() & coin()), decide: bits.length === 2 };
    }`,
    starter: /no node ever decides/,
    idle: ['export const endRound = (_, bit) => ({ bit, decide: false });', /no node ever decides/],
    mistakes: {
      'a fixed bit': ['coin()', '0', /no node ever decides/],
      'alternating bits': ['coin()', '1 - bit', /adversary/],
      'flipping only a 0': ['coin()', '(bit || coin())', /adversary/],
      'ignoring a single proposal': ['own ?? other ?? ', '', /decided differently/],
      'treating 0 as no proposal': [/\?\?/g, '||', /decided differently/],
      'deciding on one proposal': [' && own === other', '', /decided differently/],
    },
  },
};
