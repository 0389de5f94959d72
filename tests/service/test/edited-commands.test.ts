/** A command that is edited in place must not silently change acknowledged state when the log is replayed. */
import { inspect } from 'node:util';
import { describe, expect, test } from 'vitest';
import { counter, IDS, PROTOCOLS, virtualCluster } from './virtual-cluster.ts';

type State = typeof counter.state;
const withAdd = (add: (state: State, n: number) => number) => ({ commands: { ...counter.commands, add } });
const ORIGINAL = withAdd(counter.commands.add);
const EDITED = withAdd((state, n) => (state.count += n + 5));
const REFUSED = { name: 'NodeFailed', cause: { code: 'replay-mismatch' } };
const WARNED = [{ code: 'replay-mismatch' }];

describe.each(PROTOCOLS)('%s', (_, testCluster) => {
  /** Starts a cluster that has added 10, and then checked its state. */
  async function checkedCluster(options: object = {}) {
    const started = await virtualCluster(testCluster, { checkIntervalMs: 200, ...options });
    const { run, advance, member } = started;
    const add = async (n: number) => {
      await run(member('n1').call.add(n));
      await advance(600);
    };
    await advance(1_000);
    await add(10);
    return { ...started, add, countOn: (id: string) => run(member(id).query.count()) };
  }

  test('a rolling restart keeps the acknowledged state', async () => {
    const { cluster, run, member, countOn } = await checkedCluster();
    for (const id of IDS) {
      await run(member(id).close());
      await run(cluster.restart(id, EDITED));
      expect(await countOn(id)).toBe(10);
    }
  });

  test('after a crash the member is refused, and the previous code still starts', async () => {
    const { cluster, run, advance, countOn } = await checkedCluster({ checkIntervalMs: undefined });
    await advance(5_000);
    await expect(run(cluster.restart('n3', EDITED))).rejects.toMatchObject(REFUSED);
    await run(cluster.restart('n3', ORIGINAL));
    expect(await countOn('n3')).toBe(10);
  });

  test('the refusal is short, names the remedy, and prints no application data', async () => {
    const { cluster, run } = await checkedCluster();
    const error = await run(cluster.restart('n3', EDITED)).catch((thrown) => thrown);
    expect(error.message).toMatch(/A command was edited.*previous code.*close\(\).*"Divergence and repair"\.$/);
    expect(inspect(error, { depth: 5 })).not.toMatch(/inputs|Uint8Array/);
    expect(error.inputs).not.toHaveLength(0);
  });

  test('a single member is refused by its own checksum', async () => {
    const { cluster, run } = await checkedCluster({ members: ['n1'], create: 'if-all-empty' });
    await expect(run(cluster.restart('n1', EDITED))).rejects.toMatchObject(REFUSED);
  });

  test('a member with an empty disk is refused', async () => {
    const { cluster, run } = await checkedCluster();
    await run(cluster.wipe('n3'));
    await expect(run(cluster.restart('n3', EDITED))).rejects.toMatchObject(REFUSED);
  });

  test('commands that a member missed are verified with the checksums of the others', async () => {
    const { cluster, run, member, add } = await checkedCluster();
    await run(member('n3').close());
    await add(1);
    await expect(run(cluster.restart('n3', EDITED))).rejects.toMatchObject(REFUSED);
  });

  test('only the latest check counts', async () => {
    const { cluster, run, add, countOn } = await checkedCluster();
    await add(-10);
    const doubled = withAdd((state, n) => (state.count += 2 * n));
    await run(cluster.restart('n3', doubled));
    expect(await countOn('n3')).toBe(0);
  });

  test('allowReplayMismatch accepts the new state with a warning, and is needed only once', async () => {
    const { cluster, run, member, countOn } = await checkedCluster();
    await run(cluster.restart('n3', { ...EDITED, allowReplayMismatch: true }));
    expect(member('n3').health().warnings).toMatchObject(WARNED);
    await run(member('n3').close());
    await run(cluster.restart('n3', { allowReplayMismatch: false }));
    expect(await countOn('n3')).toBe(15);
  });

  test('if the members never agreed, a member with a mismatch starts with a warning, and does not serve', async () => {
    let outside = 0;
    // The first two runs agree, so the trial passes. The option keeps the members serving, so that no snapshot precedes the replay.
    const options = { ...withAdd((state) => (state.count = Math.max(2, ++outside))), allowReplayMismatch: true };
    const { cluster, run, member } = await checkedCluster(options);
    await run(cluster.restart('n3', { allowReplayMismatch: false }));
    const detail = expect.stringMatching(/already disagreed.*deploy a new version/);
    expect(member('n3').health().warnings).toContainEqual({ code: 'replay-mismatch', detail });
    expect(member('n3').health().reasons).toMatchObject([{ code: 'excluded' }]);
  });

  test('a stored constant and NaNs with different signs cause no false alarm after a restore', async () => {
    const NO_TAGS: string[] = [];
    const storing = (bits: string) =>
      withAdd((state) => state.things.push(NO_TAGS, new Uint8Array(0), Buffer.from(bits, 'hex').readDoubleBE()));
    const { cluster, run, member, add } = await checkedCluster(storing('7ff8000000000000'));
    await add(1);
    await run(member('n3').snapshot());
    await add(1);
    await run(cluster.restart('n3', storing('fff8000000000000')));
    await add(1);
    for (const id of IDS) expect(member(id).health().warnings).toEqual([]);
  });
});
