/** The calls after the latest state check are verified by their digests. */
import { MemoryStorage } from '@dsys/wal';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { MAX_WAIT_MS } from '../../../packages/core/src/service/divergence/replay/digest-journal.ts';
import { gate, PROTOCOL_NAMES, scenario } from './scenario.ts';
import { counter, IDS, PROTOCOLS, virtualCluster } from './virtual-cluster.ts';

type State = typeof counter.state;
const withAdd = (add: (state: State, n: number) => unknown) => ({ commands: { ...counter.commands, add } });
const EDITED = withAdd((state, n) => (state.count += n + 5));
const ALLOWED = { allowReplayMismatch: true };
const REFUSED = { name: 'NodeFailed', cause: { code: 'replay-mismatch' } };

/** Replaces the writes of all files of digests. */
function interceptWrites(write: (perform: () => void) => Promise<void>): void {
  const { sideFile } = MemoryStorage.prototype;
  const spy = vi.spyOn(MemoryStorage.prototype, 'sideFile').mockImplementation(function (this: MemoryStorage, name) {
    const file = sideFile.call(this, name);
    return { ...file, write: (bytes, offset) => write(() => void file.write(bytes, offset)) };
  });
  onTestFinished(() => spy.mockRestore());
}

describe.each(PROTOCOL_NAMES)('%s', (protocol) => {
  /** Starts a cluster that has acknowledged a call, and has run no state check. */
  async function afterCall(ids = IDS, options: object = {}) {
    const s = await scenario(protocol, { ids, checkIntervalMs: 0, ...options });
    await s.run(s.member('n1').call.add(10));
    await s.advance(100);
    const restartAll = async (changes = {}) => {
      await s.run(Promise.all(ids.map(s.crash)));
      return s.run(Promise.all(ids.map((id) => s.start(id, changes))));
    };
    const counts = () => s.run(Promise.all(ids.map((id) => s.member(id).query.count())));
    return { ...s, restartAll, counts };
  }

  test('an edit is refused after a crash of all members, and the previous code still starts', async () => {
    const s = await afterCall();
    const error = await s.restartAll(EDITED).catch((thrown) => thrown);
    expect(error).toMatchObject(REFUSED);
    expect(error.message).toMatch(/A call of "add" at log index \d+.*edited.*not deterministic.*previous code.*close/);
    await s.restartAll();
    expect(await s.counts()).toEqual([10, 10, 10]);
  });

  test('the edit starts as a new version', async () => {
    const s = await afterCall(['n1']);
    await expect(s.restartAll(EDITED)).rejects.toMatchObject(REFUSED);
    await s.restartAll({ commands: { ...counter.commands, add: [counter.commands.add, EDITED.commands.add] } });
    expect(await s.counts()).toEqual([10]);
  });

  test('an edit of one call in a batch is refused, and the commands of the batch are named', async () => {
    const s = await scenario(protocol, { ids: ['n1'], checkIntervalMs: 0 });
    const { call } = s.member('n1');
    await s.run(Promise.all([call.context(), call.context(), call.add(1), call.keep(1)]));
    await expect(s.run(s.start('n1', EDITED))).rejects.toThrow(/A call of .*"add" or "keep" at log index/);
  });

  test('an edit that changes only results and reads starts', async () => {
    const s = await afterCall(['n1']);
    await s.restartAll(withAdd((state, n) => [JSON.stringify(state), (state.count += n)]));
    expect(s.health('n1').warnings).toEqual([]);
  });

  test('allowReplayMismatch accepts an edit with one warning, and is needed only once, also before a crash', async () => {
    const s = await afterCall(['n1']);
    await s.run(s.member('n1').call.add(10));
    await s.restartAll({ ...EDITED, ...ALLOWED });
    expect(s.health('n1').warnings).toMatchObject([
      { code: 'replay-mismatch', detail: expect.stringMatching('"add"') },
    ]);
    expect(s.logs.filter((line) => line.includes('keeps the different state'))).toHaveLength(1);
    await s.restartAll(EDITED);
    expect(await s.counts()).toEqual([30]);
  });

  test.each([[['n1']], [IDS]])('an edit that a state check covers also needs the option only once: %s', async (ids) => {
    const s = await afterCall(ids);
    await s.run(s.member('n1').checkState());
    await s.restartAll({ ...EDITED, ...ALLOWED });
    await s.run(s.member('n1').call.add(10));
    await s.restartAll(EDITED);
    expect(await s.counts()).toEqual(ids.map(() => 30));
  });

  test('members with a command that is not deterministic start with allowReplayMismatch, and are then repaired', async () => {
    let outside = 0;
    // A command's first calls are correct, so that only the replay can notice.
    const s = await afterCall(
      IDS,
      withAdd((state, n) => (state.count += outside && n + outside++)),
    );
    outside = 1;
    await expect(s.restartAll()).rejects.toMatchObject(REFUSED);
    await s.restartAll(ALLOWED);
    const [chosen] = await s.counts();
    await s.run(s.member('n1').repair({ from: 'n1' }));
    await s.until(() => s.health('n1').warnings.every(({ code }) => code !== 'repair-pending'));
    await s.advance(1_000);
    expect(await s.counts()).toEqual([chosen, chosen, chosen]);
  });

  test('a member that alone ran other code starts while a repair waits for it', async () => {
    const s = await scenario(protocol, { checkIntervalMs: 0 });
    await s.run(s.start('n3', EDITED));
    expect(await s.run(s.member('n3').call.add(10))).toBe(15);
    await expect(s.run(s.start('n3'))).rejects.toMatchObject(REFUSED);
    await s.until(() => ['n1', 'n2'].includes(s.member('n1').leader!));

    const repair = s.member('n1').repair({ from: 'n1' });
    await s.advance(500);
    await s.run(Promise.all([repair, s.start('n3')]));
    expect(await s.run(s.member('n3').query.count())).toBe(10);
  });

  test('a member without records that has replayed with an edit does not refuse the previous code', async () => {
    const s = await afterCall();
    s.storage('n3').disk.sideFiles = null;
    await s.run(s.start('n3', EDITED));
    await s.advance(200);
    await s.run(s.start('n3'));
    expect(await s.counts()).toEqual([10, 10, 10]);
  });

  test('a new call also records the calls that were replayed without records', async () => {
    const s = await afterCall(['n1']);
    s.storage('n1').disk.sideFiles = null;
    await s.restartAll();
    await s.run(s.member('n1').call.keep(1));
    await expect(s.restartAll(EDITED)).rejects.toMatchObject(REFUSED);
  });

  test('a result waits for its record, and not for those of other members', async () => {
    const disk = gate();
    interceptWrites((perform) => disk.opened.then(perform));
    const s = await scenario(protocol, { checkIntervalMs: 0 });
    const results: number[] = [];
    void s
      .member('n1')
      .call.add(1)
      .then((result) => results.push(result));
    await s.advance(100);
    expect([results, await s.run(s.member('n2').query.count())]).toEqual([[], 1]);
    disk.open();
    await s.clock.settle();
    expect(results).toEqual([1]);
  });

  test('a hung file delays one call, and close(), only briefly', async () => {
    interceptWrites(() => gate().opened);
    const s = await scenario(protocol, { ids: ['n1'] });
    const startMs = s.clock.now();
    for (const n of [1, 2, 3]) expect(await s.run(s.member('n1').call.add(1))).toBe(n);
    await s.run(s.member('n1').close());
    expect(s.clock.now() - startMs).toBeLessThan(2 * MAX_WAIT_MS);
  });

  test('a failing file fails no call, and is logged once', async () => {
    interceptWrites(() => Promise.reject(new Error('ENOSPC')));
    const s = await afterCall(['n1']);
    expect(await s.run(s.member('n1').call.add(1))).toBe(11);
    expect(s.logs.filter((line) => line.includes('ENOSPC'))).toEqual([expect.stringMatching(/"digests".* warn$/)]);
  });
});

test.each(PROTOCOLS)('testCluster of %s verifies digests, except after a wipe', async (_, testCluster) => {
  const { cluster, run, advance, member } = await virtualCluster(testCluster, { checkIntervalMs: 0 });
  await run(member('n3').call.add(10));
  await expect(run(cluster.restart('n3', EDITED))).rejects.toMatchObject(REFUSED);
  await run(cluster.wipe('n3'));
  await advance(1_000);
  await run(cluster.restart('n3', EDITED));
});

test('a strict testCluster accepts the digests of its earlier run', async () => {
  const { cluster, run, member } = await virtualCluster(PROTOCOLS[0][1], { members: ['n1'], strict: true });
  await run(member('n1').call.keep({ at: new Date(0) }));
  await run(member('n1').call.add(10));
  await run(cluster.restart('n1'));
  expect(await run(member('n1').query.count())).toBe(10);
});
