/** The properties that the lab checks. `interface.md` and the stages' pages list them for the reader. */

interface Description {
  readonly statement: string;
  /** Where to look, without the answer. */
  readonly hint?: string;
}

const DESCRIPTIONS = {
  Interface: { statement: 'Your code must follow the lab’s interface.' },
  'No Exception': { statement: 'Your code must not throw.' },
  Termination: { statement: 'Every call of your code must return.' },
  'Terms Only Grow': { statement: 'The term of a running node must never decrease.' },
  'Old Terms Are Refused': { statement: 'A node must not obey a message of a lower term than its own (rule 2).' },
  'Apply Order': { statement: 'After each start, a node must apply the indexes 1, 2, 3 and so on, each once.' },
  'Election Safety': { statement: 'A term must have at most one leader.' },
  'State Machine Safety': { statement: 'No two nodes may apply different commands at the same index.' },
  Linearizability: {
    statement: 'Each request must appear to take effect once, between its first attempt and its reply.',
  },
  'Message Budget': {
    statement: 'The nodes must not flood the network.',
    hint: 'Follow one message and its reply. What does the reply cause, and when does that exchange end?',
  },
  'A Leader Emerges': {
    statement: 'When the faults end, the connected nodes must agree on a term and its leader.',
    hint: 'Does every node that is not the leader have a timer running, and do the timeouts differ? If elections do start, find a refused vote, and ask whether the voter had a reason.',
  },
  'A Leader Stays': {
    statement: 'Without faults, a leader must stay in office.',
    hint: 'Find the first election that starts although there is a leader. What should have prevented it, and did that happen in time?',
  },
  'Commands Are Applied': {
    statement: 'When the faults end, every connected node must apply a new command.',
    hint: 'Follow the command. Does it reach each follower’s log, does the leader commit it, and do the followers learn of that? If a message is refused, compare it with the next attempt. To watch variables such as commitIndex and nextIndex, return them from status().',
  },
  'Requests Are Answered': {
    statement: 'When the faults end, a client that repeats its request must get a reply.',
    hint: 'Follow the client’s last attempt. Which path through your code calls reply for a new request, and which for one that the node has seen before?',
  },
} as const satisfies Record<string, Description>;

export type Property = keyof typeof DESCRIPTIONS;

export const PROPERTIES: Readonly<Record<Property, Description>> = DESCRIPTIONS;

export interface Violation {
  readonly property: Property;
  readonly text: string;
  readonly line: number | null;
}

/** Ends a call of the reader's code, or a whole run. */
export class ViolationError extends Error {
  readonly property: Property;
  readonly line: number | null;

  constructor(property: Property, text: string, line: number | null = null) {
    super(text);
    this.property = property;
    this.line = line;
  }
}
