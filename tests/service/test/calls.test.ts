import { getEventListeners } from 'node:events';
import { CommandFailed, NotApplied, OutcomeUnknown } from '@dsys/core/service';
import { describe, expect, test } from 'vitest';
import { AT_LEVEL_6 } from './old-level.ts';
import { counter, IDS, PROTOCOLS, virtualCluster } from './virtual-cluster.ts';

describe.each(PROTOCOLS)('calls on %s', (_, testCluster) => {
  test('every member accepts commands, and reads see them everywhere', async () => {
    const { run, member } = await virtualCluster(testCluster);
    for (const [i, id] of IDS.entries()) {
      expect(await run(member(id).call.add(1))).toBe(i + 1);
      for (const reader of IDS) expect(await run(member(reader).query.count())).toBe(i + 1);
    }
  });

  test('1,000 increments through a follower are applied once each while leaders crash', async () => {
    const { cluster, run, member, followers, leader } = await virtualCluster(testCluster);
    const results: number[] = [];
    for (let round = 0; round < 5; round++) {
      const [victim, via] = [leader(), followers()[0]!];
      const calls = Array.from({ length: 200 }, () => member(via).call.add(1));
      // Each round crashes the leader at a later step of the batch.
      const crashed = (async () => {
        for (let i = 0; i < round * 15; i++) await null;
        await (round === 4 ? calls[0] : null);
        await cluster.crash(victim);
      })();
      results.push(...(await run(Promise.all(calls))));
      await crashed;
      await run(cluster.restart(victim));
    }
    expect(results.sort((a, b) => a - b)).toEqual(Array.from({ length: 1_000 }, (_, i) => i + 1));
    expect(await run(member('n2').query.count())).toBe(1_000);
  });

  test('a command that was committed while its caller was cut off is not applied again by the retry', async () => {
    const { cluster, clock, run, advance, member, followers, leader } = await virtualCluster(testCluster);
    const [via, other] = followers() as [string, string];
    await run(member(via).call.add(1));
    const call = member(via).call.add(10);
    member(leader()).on('applied', () => cluster.partition(via));
    await clock.settle();
    await advance(3_000);
    expect(await run(member(other).query.count())).toBe(11);
    cluster.heal();
    expect(await run(call)).toBe(11);
  });

  test('calls beyond the window of a session wait for capacity', async () => {
    const { run, member, followers } = await virtualCluster(testCluster);
    const calls = Array.from({ length: 2_500 }, () => member(followers()[0]!).call.add(1));
    expect(new Set(await run(Promise.all(calls))).size).toBe(2_500);
  });

  test('a command that throws rejects its caller, and all replicas undo its changes and keep running', async () => {
    const { run, member } = await virtualCluster(testCluster);
    const error = await run(member('n1').call.addThenThrow()).catch((thrown) => thrown);
    expect(error).toBeInstanceOf(CommandFailed);
    expect(error.cause).toEqual({ name: 'RangeError', message: 'out of stock', code: 'sold-out' });
    for (const id of IDS) expect(await run(member(id).read((state) => state.count))).toBe(0);
  });

  test('a stack overflow stops the node', async () => {
    const recurse = (): number => recurse() + 1;
    const { run, member, leader } = await virtualCluster(testCluster, { members: ['n1'], commands: { add: recurse } });
    const closed = new Promise((resolve) => member(leader()).on('closed', resolve));
    await expect(run(member('n1').call.add(1))).rejects.toBeInstanceOf(OutcomeUnknown);
    expect(await run(closed)).toMatchObject({ reason: 'failed', error: { cause: expect.any(RangeError) } });
  });

  test('an isolated member distinguishes not applied from unknown, and serves only stale reads', async () => {
    const { cluster, run, advance, member, leader } = await virtualCluster(testCluster);
    const db = member(leader());
    await run(db.call.add(1));
    cluster.partition(db.id);
    const quick = db.with({ timeoutMs: 200 });
    await expect(run(quick.call.add(1))).rejects.toMatchObject({ name: 'OutcomeUnknown', code: 'timeout' });
    await advance(3_000);
    await expect(run(quick.call.add(1))).rejects.toMatchObject({ name: 'NotApplied', code: 'timeout' });
    await expect(run(quick.query.count())).rejects.toBeInstanceOf(NotApplied);
    expect(await run(db.read((state) => state.count, { stale: true }))).toBe(1);
    const controller = new AbortController();
    const aborted = db.with({ signal: controller.signal }).call.add(1);
    controller.abort();
    await expect(run(aborted)).rejects.toMatchObject({ name: 'NotApplied', code: 'aborted' });
  });

  test('bad and oversized arguments are rejected with the cause', async () => {
    const { run, member } = await virtualCluster(testCluster, { maxCommandBytes: 2_000 });
    await expect(run(member('n1').call.keep({ at: new URL('http://a.example') }))).rejects.toMatchObject({
      code: 'bad-value',
      message: expect.stringContaining('keep: argument[1].at cannot be serialized, because it is an instance of URL'),
    });
    await expect(run(member('n1').call.keep('x'.repeat(2_000)))).rejects.toMatchObject({
      code: 'too-large',
      message: expect.stringContaining('maxCommandBytes'),
    });
    await run(member('n1').call.keep('x'.repeat(1_980)));
  });

  test("an oversized argument is refused before it is traversed, with the log's limit if that is the lowest", async () => {
    const { run, member } = await virtualCluster(testCluster, { maxCommandBytes: 8 * 2 ** 20 });
    // A traversal would refuse the first hole as a bad value.
    await expect(run(member('n1').call.keep(Array(2 ** 30)))).rejects.toMatchObject({
      code: 'too-large',
      message: expect.stringContaining('raise maxRecordBytes'),
    });
  });

  test("a call through a follower that exceeds only the leader's limit is rejected as too large", async () => {
    const { cluster, run, member, leader, followers } = await virtualCluster(testCluster, { maxCommandBytes: 2_000 });
    const follower = await run(cluster.restart(followers()[0]!, { maxCommandBytes: 10_000 }));
    await expect(run(follower.call.keep('x'.repeat(5_000)))).rejects.toMatchObject({
      name: 'NotApplied',
      code: 'too-large',
      message: expect.stringContaining(`2000 bytes on the leader, ${leader()}`),
    });
    expect(await run(member(follower.id).call.keep('x'))).toEqual(['x']);
  });

  test('arguments and results are copies, so a caller cannot change the state', async () => {
    const { run, member, leader } = await virtualCluster(testCluster);
    const thing = { n: 1 };
    const db = member(leader());
    (await run(db.call.keep(thing))).length = 0;
    thing.n = 2;
    (await run(db.read((state) => state.things))).length = 0;
    expect(await run(db.read((state) => state.things))).toEqual([{ n: 1 }]);
  });

  test('a command has the same index, time and random numbers on every member and in a replay', async () => {
    const commands = {
      note(this: { index: number; now: number; random(): number }, state: { things: unknown[] }) {
        state.things.push([this.index, this.now, this.random()]);
      },
    };
    const { cluster, clock, run, member } = await virtualCluster(testCluster, { commands });
    const before = clock.wallNow();
    for (const id of IDS) await run((member(id).call as unknown as { note(): Promise<void> }).note());
    await run(cluster.restart('n2'));
    const [first, ...others] = await run(
      Promise.all(IDS.map((id) => member(id).read((state) => state.things as number[][]))),
    );
    expect(others).toEqual([first, first]);
    expect(first![0]![1]).toBeGreaterThanOrEqual(before);
    expect(new Set(first!.map(([index]) => index)).size).toBe(3);
    expect(new Set(first!.map(([, , random]) => random)).size).toBe(3);
  });

  test('a call after its session has expired opens a new session', async () => {
    const { clock, run, member } = await virtualCluster(testCluster, { members: ['n1'] });
    await run(member('n1').call.add(1));
    clock.stall(2 * 3_600_000);
    expect(await run(member('n1').call.add(1))).toBe(2);
  });

  test('a client fails over between members without repeating a command', async () => {
    const { cluster, run } = await virtualCluster(testCluster);
    const client = await run(cluster.connect());
    for (const [i, id] of IDS.entries()) {
      const calls = Promise.all([client.call.add(1), client.call.add(1)]);
      await run(cluster.crash(id));
      await run(calls);
      expect(await run(client.query.count())).toBe(2 * i + 2);
      await run(cluster.restart(id));
    }
    await expect(run(client.call.addThenThrow())).rejects.toBeInstanceOf(CommandFailed);
  });

  test('a call with enough arguments to endanger the stack is rejected', async () => {
    const { run, member } = await virtualCluster(testCluster, { members: ['n1'] });
    const add = member('n1').call.add as (...args: number[]) => Promise<number>;
    await expect(run(add(...Array(10_001).fill(1)))).rejects.toMatchObject({ name: 'NotApplied', code: 'too-large' });
    expect(await run(add(...Array(10_000).fill(1)))).toBe(1);
  });

  test("a client's shared references are accepted unless they expand too far", async () => {
    const { cluster, run } = await virtualCluster(testCluster, { members: ['n1'] });
    const client = await run(cluster.connect());
    const chain = (first: unknown, length: number, width: number) => {
      const links = [[first]];
      while (links.length < length) links.push(Array(width).fill(links.at(-1)));
      return links;
    };
    for (const [value, unit] of [
      [chain(0, 501, 1), 'levels'],
      [chain('x'.repeat(100_000), 10, 2), 'bytes'],
    ] as const)
      await expect(run(client.call.keep(value))).rejects.toMatchObject({
        name: 'NotApplied',
        message: expect.stringMatching(`expand to more than \\d+ ${unit}`),
      });
    const cycle: unknown[] = chain(0, 5, 2);
    cycle.push(cycle);
    expect(await run(client.call.keep(cycle))).toEqual([cycle]);
  });

  test("a client's query is limited to maxCommandBytes", async () => {
    const { cluster, run } = await virtualCluster(testCluster, { members: ['n1'], maxCommandBytes: 2_000 });
    const count = (await run(cluster.connect())).query.count as (padding: string) => Promise<number>;
    await expect(run(count('x'.repeat(2_000)))).rejects.toMatchObject({ name: 'NotApplied', code: 'too-large' });
  });

  test('concurrent calls add one listener to their signal, and all are aborted', async () => {
    const { cluster, run } = await virtualCluster(testCluster, { members: ['n1'] });
    const controller = new AbortController();
    const client = (await run(cluster.connect())).with({ signal: controller.signal });
    const calls = Array.from({ length: 20 }, () => client.query.count().catch(({ code }) => code));
    expect(getEventListeners(controller.signal, 'abort')).toHaveLength(1);
    controller.abort();
    expect(await run(Promise.all(calls))).toEqual(Array(20).fill('aborted'));
    expect(getEventListeners(controller.signal, 'abort')).toEqual([]);
  });

  test('close transfers leadership, and rejects later calls', async () => {
    const { run, member, leader, followers, clock } = await virtualCluster(testCluster);
    const [old, follower] = [member(leader()), member(followers()[0]!)];
    const start = clock.now();
    await run(old.close());
    await run(follower.call.add(1));
    expect(clock.now() - start).toBeLessThan(250);
    await expect(old.call.add(1)).rejects.toMatchObject({ name: 'NotApplied', code: 'closed' });
  });

  test('an asynchronous custom state machine gets each command once, and is restored from its snapshot', async () => {
    const machine = () => {
      let sum = 0;
      return {
        sum: () => sum,
        apply: async (entries: { bytes: Uint8Array }[]) =>
          entries.map(({ bytes }) => Uint8Array.of((sum += bytes[0]!))),
        async *snapshot() {
          yield Uint8Array.of(sum);
        },
        async restore(chunks: AsyncIterable<Uint8Array>) {
          for await (const chunk of chunks) sum = chunk[0]!;
        },
      };
    };
    const custom = { members: ['n1'], state: undefined, commands: undefined, stateMachine: machine() };
    const { cluster, run, advance, member } = await virtualCluster(testCluster, custom);
    const db = member('n1') as unknown as { propose(command: Uint8Array): Promise<Uint8Array> };
    expect(await run(Promise.all([db.propose(Uint8Array.of(2)), db.propose(Uint8Array.of(3))]))).toEqual([
      Uint8Array.of(2),
      Uint8Array.of(5),
    ]);
    member('n1').node.takeSnapshot();
    await advance(100);
    const restored = machine();
    await run(cluster.restart('n1', { stateMachine: restored } as never));
    expect(restored.sum()).toBe(5);
  });
});

describe.each(PROTOCOLS)('rolling deployments on %s', (_, testCluster) => {
  const withCommands = (more: object) => ({ commands: { ...counter.commands, ...more } });
  const double = (state: { count: number }) => (state.count *= 2);
  const callOf = (db: { call: unknown }) => db.call as { double(): Promise<number> };

  test('a new command is refused until every member has it', async () => {
    const { cluster, run, member } = await virtualCluster(testCluster);
    await run(member('n1').call.add(3));
    for (const id of ['n1', 'n2']) await run(cluster.restart(id, withCommands({ double })));
    await expect(run(callOf(member('n1')).double())).rejects.toMatchObject({
      code: 'unsupported-command',
      message: expect.stringContaining('not implemented by n3'),
    });
    await run(cluster.restart('n3', withCommands({ double })));
    expect(await run(callOf(member('n1')).double())).toBe(6);
  });

  test('a new version runs once every member has it, and old entries replay with the old version', async () => {
    const { cluster, run, member } = await virtualCluster(testCluster);
    const add = [counter.commands.add, (state: { count: number }, n: number) => (state.count += 100 * n)];
    const results: number[] = [];
    for (const id of IDS) {
      await run(cluster.restart(id, withCommands({ add })));
      results.push(await run(member(id).call.add(1)));
    }
    expect(results).toEqual([1, 2, 102]);
    await run(cluster.restart('n1'));
    expect(await run(member('n1').query.count())).toBe(102);
  });

  test('a node that meets an unknown command in its log stops, and names the command', async () => {
    const { cluster, run, member } = await virtualCluster(testCluster, withCommands({ double }));
    await run(callOf(member('n1')).double());
    await expect(run(cluster.restart('n2', withCommands({})))).rejects.toMatchObject({
      cause: { message: expect.stringContaining('version 1 of the command "double"') },
    });
  });

  test('a nondeterministic command that passes its trial is reported by every member', async () => {
    let outside = 0;
    const options = {
      checkIntervalMs: 500,
      ...withCommands({ double: (state: { count: number }) => (state.count = Math.max(2, ++outside)) }),
    };
    const { run, advance, member } = await virtualCluster(testCluster, options);
    await run(member('n1').call.add(1));
    await advance(1_000);
    expect(member('n1').health().warnings).toEqual([]);
    const diverged = new Promise((resolve) => member('n2').on('diverged', resolve));
    await run(callOf(member('n1')).double());
    await run(diverged);
    await advance(500);
    for (const id of IDS) expect(member(id).health().warnings).toMatchObject([{ code: 'diverged' }]);
  });

  test('a state that cannot be serialized causes a warning, and the cluster keeps running', async () => {
    const options = withCommands({ double: (state: { things: unknown[] }) => void state.things.push(/a/) });
    const { run, advance, member } = await virtualCluster(testCluster, { ...options, ...AT_LEVEL_6 });
    await run(callOf(member('n1')).double());
    member('n1').node.takeSnapshot();
    await advance(100);
    expect(member('n1').health().warnings).toContainEqual({
      code: 'state-not-serializable',
      detail: expect.stringContaining('state.things[0]'),
    });
    expect(await run(member('n1').call.add(1))).toBe(1);
  });
});
