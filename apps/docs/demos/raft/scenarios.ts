/** Runs worth knowing: the solutions of the goals, and what breaks the variants that are wrong. Pages show them, tests play them. */
import type { Scenario } from '../player/scenario.ts';

/** `from` is elected for this term by the vote of `by`. */
export const elect = (from: string, by: string, term: number): readonly string[] => [
  `timeout ${from}`,
  `flushed ${from}`,
  `deliver ${from}>${by} RequestVote, term ${term}`,
  `flushed ${by}`,
  `deliver ${by}>${from} vote, term ${term}`,
];

export const ask = (node: string, op: unknown): string => `ask ${node} 1 ${JSON.stringify(op)}`;

export const election: Scenario = { variant: 'three', commands: elect('n1', 'n2', 2) };

/** n1 leads, and knows that both entries are durable on n1 and n2. */
export const committed: Scenario = {
  variant: 'three',
  commands: [
    ...election.commands,
    'flushed n1',
    ask('n1', { propose: 'a' }),
    'flushed n1',
    'deliver n1>n2 Append 2, term 2',
    'flushed n2',
    'deliver n2>n1 has to 2',
    'deliver n1>n2 Append 3, term 2',
    'flushed n2',
    'deliver n2>n1 has to 3',
  ],
};

/** Both state machines that make the majority have the word, and a client has read it. */
export const applied: Scenario = {
  variant: 'three',
  commands: [
    ...committed.commands,
    'applied n1',
    'applied n1',
    ask('n1', 'read'),
    'deliver n1>n2 heartbeat, term 2',
    'applied n2',
    'deliver n2>n1 has to 3',
    'applied n2',
  ],
};

/** Three candidates, each with its own vote on its disk. */
export const split: Scenario = {
  variant: 'three',
  commands: ['timeout n1', 'timeout n2', 'timeout n3', 'flushed n1', 'flushed n2', 'flushed n3'],
};

/** n1 leads term 2 behind a partition, and has what n3's log then overwrites. */
export const healed: Scenario = {
  variant: 'three',
  commands: [
    ...election.commands,
    'flushed n1',
    'sever n1>n2,n2>n1,n1>n3,n3>n1',
    ask('n1', { propose: 'lost' }),
    'flushed n1',
    'timeout n3',
    'flushed n3',
    ...elect('n3', 'n2', 3),
    'flushed n3',
    'heal all',
    'deliver n3>n1 RequestVote, term 3',
    'flushed n1',
    'deliver n3>n1 Append 2, term 3',
  ],
};

/** n1 leads term 2 with an unreplicated entry; n3 leads term 3 likewise; n1 leads term 4 and sends its old entry. */
export const figure8Start: readonly string[] = [
  ...election.commands,
  'flushed n1',
  'crash n1 0',
  'timeout n3',
  'flushed n3',
  ...elect('n3', 'n2', 3),
  'flushed n3',
  'crash n3 0',
  'restart n1',
  'timeout n1',
  'flushed n1',
  'timeout n1',
  'flushed n1',
  'deliver n1>n2 RequestVote, term 4',
  'flushed n2',
  'deliver n2>n1 vote, term 4',
  'flushed n1',
  'deliver n1>n2 Append 3, term 4',
  'deliver n2>n1 no match at 2',
  'deliver n1>n2 Append 2, term 4',
  'flushed n2',
  'deliver n2>n1 has to 2',
];

/** n3 comes back, and is elected over the entry of term 2 that two of three have on disk. */
export const figure8Ends: readonly string[] = [
  'crash n1 0',
  'restart n3',
  'timeout n3',
  'flushed n3',
  'timeout n3',
  'flushed n3',
  'deliver n3>n2 RequestVote, term 5',
  'flushed n2',
  'deliver n2>n3 vote, term 5',
];

export const figure8: Scenario = {
  variant: 'three',
  commands: [
    ...figure8Start,
    ...figure8Ends,
    'flushed n3',
    'deliver n3>n2 Append 3, term 5',
    'deliver n2>n3 no match at 2',
    'deliver n3>n2 Append 2, term 5',
  ],
};

/** A leader that counts old terms has committed that entry, and n3 leads without it. */
export const oldTermsLost: Scenario = { variant: 'old-terms', commands: [...figure8Start, ...figure8Ends] };

/** n2 votes for n1, crashes, and receives a vote request from n3 in the same term. */
export const askedTwice: readonly string[] = [
  ...election.commands.slice(0, 4),
  'crash n2 0',
  'restart n2',
  'timeout n3',
  'flushed n3',
  'deliver n3>n2 RequestVote, term 2',
];

export const votedTwice: Scenario = {
  variant: 'forgetful',
  commands: [...askedTwice, 'flushed n2', 'deliver n2>n1 vote, term 2', 'deliver n2>n3 vote, term 2'],
};

/** The vote was sent before it was durable, and is lost. */
export const sentTooEarly: Scenario = {
  variant: 'early',
  commands: [
    'timeout n1',
    'deliver n1>n2 RequestVote, term 2',
    'crash n2 0',
    'restart n2',
    'timeout n3',
    'deliver n3>n2 RequestVote, term 2',
    'deliver n2>n1 vote, term 2',
    'deliver n2>n3 vote, term 2',
  ],
};

/** Even the right one: a node that lost its disk has forgotten its promises. */
export const diskLost: Scenario = {
  variant: 'three',
  commands: [
    ...askedTwice.map((command) => (command === 'restart n2' ? 'wipe n2' : command)),
    'flushed n2',
    'flushed n2',
    'deliver n2>n1 vote, term 2',
    'deliver n2>n3 vote, term 2',
  ],
};

/** The leader lets go of its log, n3 has nothing of it, and gets the snapshot instead. */
export const snapshotInstalled: Scenario = {
  variant: 'three',
  commands: [
    ...applied.commands,
    ask('n1', 'snapshot'),
    'applied n1',
    'snapshot n1',
    'flushed n1',
    'deliver n1>n3 heartbeat, term 2',
  ],
};

const served: readonly string[] = ['timeout n1', 'quiet', ask('n1', { propose: 'a' }), 'quiet'];

/**
 * n1, n2 and n3 give way to n4, n5 and n6, and a client is served in between. The leader is none of the new ones, and hands over.
 */
export const moved: Scenario = {
  variant: 'three',
  commands: [
    'timeout n1',
    'quiet',
    ask('n1', { voters: ['n4', 'n5', 'n6'], learners: [] }),
    ask('n1', { propose: 'a' }),
    'quiet',
  ],
};

/** Entries that n2 acknowledged are corrupted. It reports this, does not vote for n3, and is repaired by the leader. */
export const repaired: Scenario = {
  variant: 'three',
  commands: [
    ...served,
    'crash n2 0',
    'rot n2 4',
    'restart n2',
    'flushed n2',
    'timeout n3',
    'flushed n3',
    'deliver n3>n2 RequestVote, term 3',
    'quiet',
    'timeout n3',
    'quiet',
  ],
};

const restartAs = (id: string, release: string): readonly string[] => [`crash ${id} 0`, `restart ${id}${release}`];
/** The leader exchanges a round of messages with all nodes. */
const heartbeats = (id: string, count: number): readonly string[] =>
  Array.from({ length: count }, () => [`timeout ${id}`, 'quiet']).flat();

/** One node after the other is started as the next release, the leader last, which hands over before. Then the version rises. */
export const upgraded: Scenario = {
  variant: 'releases',
  commands: [
    ...heartbeats('n1', 1),
    ...restartAs('n3', ' next'),
    ...restartAs('n2', ' next'),
    ...heartbeats('n1', 1), // They are back, and know who leads.
    ask('n1', { transfer: 'n2' }),
    'quiet',
    ...restartAs('n1', ' next'),
    ask('n2', { propose: 'a' }),
    'quiet',
    ...heartbeats('n2', 3),
  ],
};

/**
 * n3 announces version 1, so the cluster returns to it. Snapshots replace the newer records, and the older release can
 * run.
 */
export const rolledBack: Scenario = {
  variant: 'releases',
  commands: [
    ...upgraded.commands,
    ...restartAs('n3', ' next-in-1'),
    ...heartbeats('n2', 4),
    ask('n3', 'snapshot'),
    'quiet',
    ...restartAs('n3', ''),
    ...heartbeats('n2', 1),
  ],
};

/** n1 commits an entry and crashes. The next leader has the entry. */
export const committedSurvives: Scenario = {
  variant: 'three',
  commands: [...served, 'crash n1 0', 'timeout n3', 'quiet'],
};
