/** The latest release's examples run on the current packages, and print the same results. */
import { once } from 'node:events';
import { newFolder, POSTGRES, REDIS, testWith } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { programsIn, ReleasedPrograms } from './programs.ts';

/** Maps each example's command line to a text in its output, or to a pattern that the output matches. */
const EXAMPLES: Readonly<Record<string, string | RegExp>> = {
  'advanced/agree-once/main.ts': 'two that come back hear {"shards":',
  'advanced/feature-flags/main.ts': 'n1 is back, and says 100%',
  'advanced/http-kv/main.ts --protocol raft': 'everybody reads: 12,12,12',
  'advanced/http-kv/main.ts --protocol paxos': 'everybody reads: 12,12,12',
  'advanced/ping-counter/main.ts': 'it is back, in boot 2: 5',
  'advanced/ping-counter/main.ts --tcp': 'it is back, in boot 2: 5',
  'advanced/two-data-centres.ts': 'the other centre reads: open until six',
  'hash-ring/discover-caches.ts': /^0 of \d+ requests had a wrong result/m,
  // Whether a request times out depends on the machine's load.
  'hash-ring/load-balancer/main.ts': /^s1 removed: .+\n\d+ requests: 0 wrong/m,
  'hash-ring/rooms/main.ts': 'used twice: 0\nacknowledged messages that were lost: 0 of',
  'hash-ring/same-placement.ts': 'as Redis has it, on redis-1',
  'key-value/cron-job/main.ts': 'ticks that started twice: 0',
  'key-value/live-config.ts': '{"db.host":"db3","db.port":"6432","debug":"on"}',
  'key-value/profile.ts': 'Rome reads: Ada L. in Berlin',
  'key-value/shopping-cart.ts': 'afterwards Paris shows: bread, salt',
  'services/bank-balance.ts': 'refused\nbalance: 0',
  'services/file-metadata/main.ts': 'EINVAL: /archive/old is inside /archive',
  'services/order-service/main.ts': /^(\d+) orders placed, \1 stored, 0 wrong, 0 calls failed$/m,
  'services/page-views/main.ts': 'All views: 30000 (count-min total), exactly 30000',
  'services/sharded-bank/main.ts': 'all transfers succeeded, and the total is 20000',
  'services/shared-ledger/main.ts': 'n1 is back, n4 is gone; bolt has 125',
  'sketches/heavy-hitters.ts': /^counts in the last five minutes.*\n {2}[\d.]+ occurred \d+ times at most/m,
  'sketches/skip-disk-reads.ts': '20 of them for nothing',
  'sketches/store-figures.ts': '3000 copies on all nodes, of about 1000 keys',
  'sketches/unique-visitors.ts': 'PFCOUNT 793',
  'testing/classify/main.ts': /^multi-paxos +CP +PC\/EC/m,
  'testing/lease-lock/main.ts --seeds 3': 'fenced, 3 seeds: nothing wrong',
};

const EXAMPLES_ON_REDIS: typeof EXAMPLES = {
  'hash-ring/migrate/main.ts': 'increments of 2000 counters: 0 wrong',
  'sketches/shared-sketches/main.ts': 'second start: 0 new events',
  'testing/paused-lock/main.ts': /^fenced → ok/m,
};

let programs: ReleasedPrograms;
beforeAll(() => {
  // Examples spawn their `node.ts` or `worker.ts`.
  const isEntryPoint = (file: string) => /^examples\/[^/]+\/[^/]+\.ts$|\/(?:main|node|worker)\.ts$/.test(file);
  programs = new ReleasedPrograms(programsIn('examples').filter(isEntryPoint));
});

async function expectOutput(command: string, expected: string | RegExp): Promise<void> {
  const [file, ...args] = command.split(' ');
  const { status, stdout, output } = await programs.run(`examples/${file}`, ...args);
  expect(status, output).toBe(0);
  expect(stdout).toMatch(expected);
}

test.each(Object.entries(EXAMPLES))('%s prints the same result', expectOutput);

for (const [command, expected] of Object.entries(EXAMPLES_ON_REDIS)) {
  testWith([REDIS], `${command} prints the same result`, () => expectOutput(command, expected));
}

testWith([POSTGRES], 'testing/postgres-isolation/main.ts finds no anomaly at the serializable level', () =>
  expectOutput('testing/postgres-isolation/main.ts', /^serializable → ok/m),
);

test.each(['raft', 'multi-paxos', 'caspaxos'])('advanced/lin-kv/main.ts starts on %s', async (protocol) => {
  const args = ['--id', 'n1', '--members', `n1=127.0.0.1:${await freePort()}`, '--clients', `${await freePort()}`];
  const node = programs.spawn(
    'examples/advanced/lin-kv/main.ts',
    ...args,
    '--data',
    newFolder('lin-kv-'),
    '--protocol',
    protocol,
  );
  onTestFinished(() => void node.kill('SIGKILL'));

  let errors = '';
  node.stderr.on('data', (chunk) => (errors += chunk));
  await Promise.race([once(node.stdout, 'data'), once(node, 'close')]);
  expect(node.exitCode, errors).toBeNull();
});
