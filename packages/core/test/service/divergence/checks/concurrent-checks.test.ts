/** When the member n1 hashes its state again, and when it reports a hash beside which commands have run. */
import { describe, expect, test, vi } from 'vitest';
import { StateCheck } from '../../../../src/service/divergence/checks/state-check.ts';
import { StateHasher } from '../../../../src/service/divergence/checks/state-hasher.ts';
import { manualTime, peers, registryOf } from '../../fakes.ts';

/** The latest check is at index 5. The test ends each hash with `hashes[i].resolve`. */
function replicaOf() {
  const { clock } = manualTime();
  const stopping = new AbortController();
  const hashes: (PromiseWithResolvers<string[]> & { isAbandoned(): boolean })[] = [];
  const checksums = (_level: number, isAbandoned: () => boolean) => {
    hashes.push({ ...Promise.withResolvers<string[]>(), isAbandoned });
    return hashes.at(-1)!.promise;
  };
  const registry = { ...registryOf({ n1: {}, n2: {}, n3: {} }), checkIndex: 5 };
  return {
    id: 'n1',
    leader: 'n2',
    clock,
    hashes,
    stopping,
    signal: stopping.signal,
    machine: { commandIndex: 4, restoreCount: 0, formatLevel: 8, registry },
    runner: { savesForReaders: true, serializer: { checksums, checksumWorkMs: 0, restoreMs: 0 } },
    quarantine: { isExcluded: false, hasVerdict: false, standing: 'independent', onChecksums: vi.fn() },
    node: { status: () => ({ members: { voters: peers('n1', 'n2', 'n3') } }) },
    settings: { log: vi.fn() },
    events: { emit: vi.fn() },
    registry: () => registry,
    trySystem: vi.fn(async () => true),
  };
}

describe('the next check', () => {
  test.each(['commandIndex', 'restoreCount', 'formatLevel'])('abandons a hash if %s has changed', async (field) => {
    const replica = replicaOf();
    const hasher = new StateHasher(replica as never);
    const first = hasher.hash();
    expect(hasher.hash()).toBe(first);

    replica.machine[field]++;
    const second = hasher.hash();
    expect(replica.hashes.map(({ isAbandoned }) => isAbandoned())).toEqual([true, false]);
    for (const { resolve } of replica.hashes) resolve(['a']);
    expect([await first, await second]).toMatchObject([null, { checksums: ['a'] }]);
  });

  test.each([
    ['takes over a finished hash', ['a'], false, 1],
    ['hashes again after a verdict', ['a'], true, 2],
    ['hashes again if the state could not be serialized', [], false, 2],
  ])('%s', async (_, checksums, hasVerdict, hashCount) => {
    const replica = replicaOf();
    const check = new StateCheck(replica as never, () => false);
    void check.onCheck(5);
    replica.clock.stall(20);
    replica.hashes[0]!.resolve(checksums);
    await check.pendingCheck;

    replica.quarantine.hasVerdict = hasVerdict;
    check.onReport();
    void check.onCheck((replica.machine.registry.checkIndex = 6));
    await replica.clock.settle();
    expect([replica.hashes.length, replica.settings.log.mock.calls.length]).toEqual([hashCount, 1]);
  });

  test('is the only one that is judged and reported, and stays pending after the abandoned one', async () => {
    const replica = replicaOf();
    const check = new StateCheck(replica as never, () => false);
    void check.onCheck(5);
    replica.machine.commandIndex = 6;
    for (const index of [7, 8]) void check.onCheck((replica.machine.registry.checkIndex = index));
    replica.hashes[0]!.resolve([]);
    await replica.clock.settle();
    expect(check.pendingCheck).toBeDefined();

    replica.hashes[1]!.resolve(['a']);
    await check.pendingCheck;
    expect([replica.quarantine.onChecksums.mock.calls, check.pendingCheck]).toEqual([[[8, ['a']]], undefined]);
  });
});

test('the hash of a custom state machine is reported at once, even after the next check', async () => {
  const { promise, resolve } = Promise.withResolvers<string>();
  const replica = { ...replicaOf(), runner: null, settings: { log() {}, stateCheck: { checksum: () => promise } } };
  void new StateCheck(replica as never, () => false).onCheck(3);
  replica.clock.stall(400);
  resolve('a');
  await replica.clock.settle();
  expect(replica.trySystem.mock.calls.flat()).toMatchObject([{ index: 3, checksum: 'a' }]);
});

test('a member abandons its hash once its node has stopped, and judges nothing', async () => {
  const replica = replicaOf();
  const check = new StateCheck(replica as never, () => false);
  void check.onCheck(5);
  replica.stopping.abort();
  replica.node.health = () => ({ live: true });
  expect(replica.hashes[0]!.isAbandoned()).toBe(false);

  replica.node.health = () => ({ live: false });
  expect(replica.hashes[0]!.isAbandoned()).toBe(true);

  replica.hashes[0]!.resolve([]);
  await check.pendingCheck;
  expect([replica.quarantine.onChecksums.mock.calls, replica.settings.log.mock.calls]).toEqual([[], []]);
});

test.each<[string, (replica: ReturnType<typeof replicaOf>) => unknown]>([
  ['below format level 8', ({ runner }) => (runner.savesForReaders = false)],
  ['on an excluded member', ({ quarantine }) => (quarantine.isExcluded = true)],
  ['during a repair', ({ machine }) => Object.assign(machine.registry, { repair: { from: 'n2', waitingFor: ['n3'] } })],
])('%s, the next entry waits for the hash', (_, change) => {
  const replica = replicaOf();
  change(replica);
  expect(new StateCheck(replica as never, () => false).onCheck(5)).toBeInstanceOf(Promise);
});

test.each([
  ['a busy member', { tookMs: 100 }, 50],
  ['a short hash', { tookMs: 99 }, 0],
  ['an idle member', { commandIndex: 4 }, 0],
  ['one other report', { reports: 'a' }, 200],
  ['different reports of all others', { reports: 'ab' }, 0],
  ['different reports while a learner is silent', { reports: 'ab', hasLearner: true }, 200],
  ['a majority while a learner is silent', { reports: 'aa', hasLearner: true }, 0],
])('for %s (%j), the report is delayed by %i ms', async (_, options, delayMs) => {
  const { tookMs = 400, commandIndex = 6, reports = '', hasLearner = false } = options;
  const replica = replicaOf();
  const { clock, machine, trySystem } = replica;
  const check = new StateCheck(replica as never, () => false);
  void check.onCheck(5);
  machine.commandIndex = commandIndex;
  machine.registry.checksums = [...reports].map((checksum, i) => ({ id: `n${i + 2}`, checksum }));
  if (hasLearner) machine.registry.members = [...machine.registry.members, { id: 'n4' }];
  clock.stall(tookMs);
  replica.hashes[0]!.resolve(['a']);
  await check.pendingCheck;

  let waitedMs = 0;
  for (; trySystem.mock.calls.length === 0 && waitedMs < 1_000; waitedMs += 10) {
    clock.stall(10);
    await check.tick();
  }
  expect(waitedMs).toBe(delayMs);
});
