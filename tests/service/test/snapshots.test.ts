/** Snapshots on request, at `close()` and as the log grows, and members whose state takes long to encode. */

import { describe, expect, test } from 'vitest';
import { AT_LEVEL_6 } from './old-level.ts';
import { counter, IDS, PROTOCOLS, virtualCluster } from './virtual-cluster.ts';

type State = typeof counter.state;
const withAdd = (add: (state: State, n: number) => number) => ({ commands: { ...counter.commands, add } });

describe.each(PROTOCOLS)('%s', (_, testCluster) => {
  test('after snapshot() and a crash, no earlier command is replayed', async () => {
    const { cluster, run, member } = await virtualCluster(testCluster);
    await run(member('n1').call.add(3));
    const { index } = await run(member('n2').snapshot());
    expect(index).toBe(member('n2').node.status().snapshotIndex);
    await run(
      cluster.restart(
        'n2',
        withAdd(() => 0),
      ),
    );
    expect(await run(member('n2').query.count())).toBe(3);
  });

  test('if the state cannot be serialized, snapshot() rejects with the path, and close() warns', async () => {
    const { run, member, logs } = await virtualCluster(testCluster, {
      ...AT_LEVEL_6,
      ...withAdd((state) => state.things.push(/a/)),
    });
    await run(member('n1').call.add(1));
    await expect(run(member('n1').snapshot())).rejects.toThrow('could not be written. state.things[0]');
    await run(member('n1').close());
    expect(logs.join()).toContain('closing without a snapshot');
  });

  test('snapshot() rejects if it is aborted, or if the member crashes', async () => {
    const { cluster, run, member } = await virtualCluster(testCluster);
    const controller = new AbortController();
    const aborted = member('n1').snapshot({ stale: true, signal: controller.signal });
    controller.abort();
    await expect(run(aborted)).rejects.toMatchObject({ code: 'aborted' });
    const crashed = Promise.all([member('n2').snapshot({ stale: true }), cluster.crash('n2')]);
    await expect(run(crashed)).rejects.toMatchObject({ code: 'closed' });
  });

  test('close() on a follower resolves although its manual clock is not advanced', async () => {
    const { member, followers } = await virtualCluster(testCluster);
    const follower = member(followers()[0]!);
    await follower.close();
    expect(follower.health().live).toBe(false);
  });

  test('members take their automatic snapshots at different indexes', async () => {
    const options = { ...withAdd(() => 0), nodeOptions: { snapshotAfterBytes: 2 ** 20 } };
    const { run, advance, member } = await virtualCluster(testCluster, options);
    for (let i = 0; i < 36; i++) await run(member('n1').call.add(new Uint8Array(30_000) as never));
    await advance(100);
    const indexes = IDS.map((id) => member(id).node.status().snapshotIndex);
    expect(new Set([0, ...indexes]).size).toBe(4);
  });

  /** Starts a cluster in which n3 needs 4 s of virtual time to read its state. A snapshot makes two passes over it. */
  async function slowCluster(options: object, passes = 2) {
    // The records have getters, which only a command outside a transaction can store.
    const started = await virtualCluster(testCluster, { ...options, ...AT_LEVEL_6 });
    const { cluster, clock, run, member } = started;
    const readiness = new Set<boolean>();
    const slowRecord = () => ({
      get value() {
        clock.stall(0.2 / passes);
        return 0;
      },
    });
    const filling = (record: () => object) =>
      withAdd((state, n) => {
        if (state.things.length === 0) state.things = Array.from({ length: 20_000 }, record);
        return (state.count += n);
      });
    for (const id of IDS) await run(cluster.restart(id, filling(id === 'n3' ? slowRecord : () => ({ value: 0 }))));
    const leaders: unknown[] = [];
    member('n3').on('leader', (event) => leaders.push(event));
    /** Unlike `advance`, it fires timers between the slices. */
    async function elapse(ms: number): Promise<void> {
      for (const end = clock.now() + ms; clock.now() < end; clock.advance(10)) {
        for (let i = 0; i < 40; i++) await null;
        readiness.add(member('n3').health().ready);
      }
    }
    return { ...started, elapse, readiness, leaders };
  }
  const nodeOptions = { electionTimeoutMs: { min: 1_000, max: 1_500 }, heartbeatMs: 200 };

  test('during a slow snapshot, commands and queries wait on that member, which stays ready and keeps its leader', async () => {
    const { cluster, run, member, elapse, readiness, leaders } = await slowCluster({ checkIntervalMs: 0, nodeOptions });
    await run(member('n3').call.add(1));
    member('n3').node.takeSnapshot();
    const added = member('n3').call.add(1);
    await elapse(500);
    const finished: unknown[] = [];
    const { query, subscribe } = member('n3').with({ stale: true });
    for (const each of [added, query.count(), subscribe.count().next()])
      void each.then((result) => finished.push(result));
    await elapse(3_000);
    expect(finished).toEqual([]);
    await elapse(2_000);
    expect(finished).toHaveLength(3);
    expect([await added, [...readiness], leaders]).toEqual([2, [true], []]);
    await run(cluster.restart('n3'));
    expect(await run(member('n3').query.count())).toBe(2);
  });

  test('close() waits for a snapshot whose first pass takes 16 s, and writes nothing', async () => {
    const { logs, run, member, elapse } = await slowCluster({ checkIntervalMs: 0, nodeOptions }, 0.25);
    await run(member('n3').call.add(1));
    const closed = member('n3').close();
    await elapse(34_000);
    await run(closed);
    expect(logs).toContainEqual(expect.stringMatching(/^wrote a snapshot.*"n3"/));
    expect(logs.join()).not.toContain('closing without a snapshot');
  });

  test('a backup waits for a slow check, and the status shows the progress of its snapshot', async () => {
    const { member, elapse } = await slowCluster({ checkIntervalMs: 100, nodeOptions });
    const { node, call } = member('n3');
    await Promise.all([call.add(1), elapse(1_000)]);
    const backup = node.backup();
    await elapse(5_000);
    expect(node.status().snapshotWrittenBytes).toBeGreaterThan(0);
    await elapse(4_000);
    expect([(await backup).outcome, node.status().snapshotWrittenBytes]).toEqual(['backed-up', undefined]);
  });

  test('during a slow check, the member stays ready and keeps its leader', async () => {
    const { member, elapse, readiness, leaders } = await slowCluster({ checkIntervalMs: 100, nodeOptions }, 1);
    const added = member('n3').call.add(1);
    await elapse(3_500);
    expect(member('n3').node.status().appliedIndex).toBeLessThan(member('n1').node.status().appliedIndex);
    await elapse(2_500);
    expect([await added, [...readiness], leaders]).toEqual([1, [true], []]);
    expect(member('n3').health().warnings).toEqual([]);
  });
});
