/** The chooser's questions, and the package that each path through them recommends. */

export interface Choice {
  readonly title: string;
  /** The next question, or the answer. */
  readonly leads: string;
}

export interface Question {
  readonly title: string;
  readonly choices: readonly Choice[];
}

export interface Answer {
  /** Names without the scope `@dsys/`. */
  readonly packages: readonly string[];
  /** The uses that it fits. */
  readonly title: string;
  readonly settings: string;
  /** Something to try, which shows that the answer is right. Links are from the root of the site. */
  readonly experiment: { readonly text: string; readonly link: string };
  /** A program to copy, in `examples`. */
  readonly program?: string;
}

export const FIRST = 'share';

export const QUESTIONS: Readonly<Record<string, Question>> = {
  share: {
    title: 'What do several machines share?',
    choices: [
      { title: 'The assignment of keys to machines', leads: 'ring' },
      { title: 'Counts of a stream that is too large to keep', leads: 'sketch' },
      { title: 'Data that must survive a crash', leads: 'trust' },
      { title: 'Coordination: a leader, a lock, a scheduled job or a list of instances', leads: 'coordinate' },
    ],
  },
  coordinate: {
    title: 'What do the instances coordinate?',
    choices: [
      { title: 'Which one is the leader, with failover', leads: 'leader' },
      { title: 'Exclusive access to a resource', leads: 'lock' },
      { title: 'Which one runs a scheduled job', leads: 'job' },
      { title: 'Which one owns each room, tenant or partition', leads: 'distribute' },
      { title: 'Which ones are alive', leads: 'discovery' },
    ],
  },
  trust: {
    title: 'Who operates the machines?',
    choices: [
      { title: 'One organization', leads: 'often' },
      { title: 'Several organizations that do not trust each other', leads: 'ledger' },
    ],
  },
  often: {
    title: 'How often do they decide something?',
    choices: [
      { title: 'Once, and the value never changes', leads: 'once' },
      { title: 'Repeatedly', leads: 'cut' },
    ],
  },
  cut: {
    title: 'During a network partition, which is worse?',
    choices: [
      { title: 'A stale answer', leads: 'several' },
      { title: 'No answer', leads: 'value' },
    ],
  },
  several: {
    title: 'Does a change concern more than one key, or the order of all changes?',
    choices: [
      { title: 'Yes', leads: 'log' },
      { title: 'No, keys are independent', leads: 'register' },
    ],
  },
  value: {
    title: 'What do clients do with a value?',
    choices: [
      { title: 'Replace it', leads: 'siblings' },
      { title: 'Add to it, or remove from it', leads: 'merging' },
    ],
  },
};

export const ANSWERS: Readonly<Record<string, Answer>> = {
  ring: {
    packages: ['hashring'],
    title: 'caches and shards',
    settings: 'Ring.of(nodes), the same list on every machine',
    experiment: {
      text: 'Remove a server, and see that only its keys move.',
      link: 'demos/hashring/',
    },
    program: 'hash-ring/shard-a-cache/main.ts',
  },
  sketch: {
    packages: ['hll', 'cms', 'bloom'],
    title: 'visitors, top lists, “seen before?”',
    settings: 'hll for cardinality, cms for frequencies, bloom for set membership',
    experiment: { text: 'Count a day of visitors in a few kB, and see the error of 1,000 trials.', link: 'demos/hll/' },
    program: 'sketches/unique-visitors.ts',
  },
  ledger: {
    packages: ['pbft'],
    title: 'a ledger shared by several organizations',
    settings: '4 replicas to tolerate one Byzantine fault, or 7 for two',
    experiment: {
      text: 'One faulty replica does no harm. Two do, but their signatures prove it.',
      link: 'demos/pbft/#goal-two',
    },
    program: 'services/shared-ledger/main.ts',
  },
  leader: {
    packages: ['kv'],
    title: 'leader election',
    settings: 'openKv() on 3 machines, and elect()',
    experiment: {
      text: 'Stop the leader, and another instance takes over.',
      link: 'guide/distributed-lock.html#leader-election',
    },
  },
  lock: {
    packages: ['kv'],
    title: 'distributed locks',
    settings: 'openKv() on 3 machines, and withLock(); the resource checks the fencing token',
    experiment: {
      text: 'Take a lock, and reject a stale holder by its fencing token.',
      link: 'guide/distributed-lock.html',
    },
  },
  job: {
    packages: ['kv'],
    title: 'scheduled jobs',
    settings: 'openKv() on 3 machines, and every(), which runs each tick on at most one instance',
    experiment: {
      text: 'Run a periodic job on one instance.',
      link: 'guide/jobs.html',
    },
  },
  distribute: {
    packages: ['kv'],
    title: 'sharing work among instances',
    settings: 'openKv() on 3 machines, and distribute(), which gives each item at most one worker',
    experiment: {
      text: 'Close an instance, and another takes over its items.',
      link: 'guide/distribute.html',
    },
    program: 'hash-ring/rooms/main.ts',
  },
  discovery: {
    packages: ['kv'],
    title: 'service discovery',
    settings: 'openKv() on 3 machines, register() in each instance, and discover() in its clients',
    experiment: {
      text: 'Register an instance, and find it from a client.',
      link: 'guide/kv.html#service-discovery',
    },
  },
  once: {
    packages: ['paxos'],
    title: 'one permanent decision, such as the outcome of a transaction',
    settings: 'PaxosNode with 3 acceptors, each with a disk',
    experiment: {
      text: 'Try to have two values chosen. An acceptor must lose its state.',
      link: 'demos/paxos/#goal-forget',
    },
    program: 'advanced/agree-once/main.ts',
  },
  log: {
    packages: ['raft'],
    title: 'balances, orders, any state machine',
    settings: 'replicate() on 3 machines, which applies each command exactly once',
    experiment: {
      text: 'Partition the network. Raft returns no stale value, but one client must wait.',
      link: 'demos/cap/#goal-old',
    },
    program: 'services/bank-balance.ts',
  },
  register: {
    packages: ['paxos'],
    title: 'settings and flags that must never be stale',
    settings: 'CasRegister on 3 machines, and compareAndSet if the new value depends on the old one',
    experiment: {
      text: 'Measure the cost of linearizability. R = W = 2 is faster, but not linearizable.',
      link: 'demos/pacelc/',
    },
    program: 'advanced/feature-flags/main.ts',
  },
  siblings: {
    packages: ['quorum'],
    title: 'profiles, drafts, sessions',
    settings: '{ r: 1 } and { w: 1 }; pass each read’s context to the next write',
    experiment: {
      text: 'Let two clients write at once: the store keeps both values until a client merges them.',
      link: 'demos/quorum/#goal-resolve',
    },
    program: 'key-value/profile.ts',
  },
  merging: {
    packages: ['quorum'],
    title: 'carts, likes, task lists',
    settings: "prefixes: { 'cart/': 'set' }, or counter, or map; and { w: 1 }",
    experiment: {
      text: 'With W = 1, both sides of a partition accept writes. A CRDT then merges them.',
      link: 'demos/cap/#goal-old',
    },
    program: 'key-value/shopping-cart.ts',
  },
};

/** Returns the page of the example that a program belongs to, from the root of the site. */
export const examplePageOf = (program: string): string =>
  `examples/${program.split('/')[1]!.replace(/\.ts$/, '')}.html`;

export type Picks = Readonly<Record<string, string>>;

/** The questions up to the first that is open, and the answer once there is none. */
export function pathOf(picks: Picks): { readonly asked: readonly string[]; readonly answer: string | null } {
  const asked: string[] = [];
  let at = FIRST;
  while (at in QUESTIONS) {
    asked.push(at);
    const { choices } = QUESTIONS[at]!;
    const choice = choices.find(({ leads }) => leads === picks[at]);
    if (choice === undefined) return { asked, answer: null };
    at = choice.leads;
  }
  return { asked, answer: at };
}
