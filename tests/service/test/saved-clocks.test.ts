/** A module can save `Date.now` or `Temporal.Now` when it is imported, before a command replaces those globals. */
import { ManualClock } from '@dsys/core/driver';
import * as pbft from '@dsys/pbft/service-testing';
import { defineSharded, testShardedCluster } from '@dsys/raft/shards-testing';
import { beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { IDS, PROTOCOLS, virtualCluster, virtualTime } from './virtual-cluster.ts';

const ZONED = ['zonedDateTimeISO', 'plainDateTimeISO', 'plainDateISO', 'plainTimeISO'];
const [[, raftCluster]] = PROTOCOLS;

describe('a saved Date.now', () => {
  const { now } = Date;
  const commands = { logIn: (state) => void state.things.push(now()), add: (state) => ++state.count };

  test('is refused in every call', async () => {
    const { run, member } = await virtualCluster(raftCluster, { commands, members: ['n1'] });
    for (let i = 0; i < 20; i++) await expect(run(member('n1').call.logIn())).rejects.toThrow('not deterministic');
  });

  test('is refused under fake timers, which do not delay a correct command', async () => {
    vi.useFakeTimers({ toFake: ['Date', 'performance'] });
    onTestFinished(() => void vi.useRealTimers());
    const { run, member } = await virtualCluster(raftCluster, { commands, members: ['n1'] });
    await expect(run(member('n1').call.logIn())).rejects.toThrow('not deterministic');
    expect(await run(member('n1').call.add())).toBe(1);
  });

  test('does not hang a trial if fake timers were installed before the library was imported', {
    tags: 'extended',
  }, async () => {
    vi.useFakeTimers({ toFake: ['Date', 'performance'] });
    onTestFinished(() => void vi.useRealTimers());
    vi.resetModules();
    const { testCluster } = await import('@dsys/raft/service-testing');
    await using cluster = await testCluster({ state: { count: 0 }, commands, members: ['n1'], log() {} });
    expect(await cluster.member('n1').call.add()).toBe(1);
  });
});

describe('a saved Temporal.Now', () => {
  beforeEach(({ skip }) => skip(!globalThis.Temporal, 'this build of Node.js has no Temporal'));

  const Now = globalThis.Temporal?.Now;
  const readAll = (now, zone?: string) => [now.instant(), ...ZONED.map((method) => now[method](zone))].map(String);

  describe.each(PROTOCOLS)('on %s', (_, testCluster) => {
    test.each([false, true])(
      'reads the time of the call, in the local zone by default, with strict: %s',
      async (strict) => {
        function stamp(state) {
          state.things.push(readAll(Now));
          return {
            saved: [this.now, readAll(Now), readAll(Now, 'Asia/Tokyo')],
            expected: [
              Now.instant().epochMilliseconds,
              readAll(Temporal.Now, Now.timeZoneId()),
              readAll(Temporal.Now, 'Asia/Tokyo'),
            ],
          };
        }
        const { run, member } = await virtualCluster(testCluster, { commands: { stamp }, strict });
        for (const id of IDS) {
          const { saved, expected } = await run(member(id).call.stamp());
          expect(saved).toEqual(expected);
        }
        expect(await run(member('n1').checkState())).toHaveProperty('index');
      },
    );
  });

  test('has its own functions again after a command, even one that fails', async () => {
    const before = Object.getOwnPropertyDescriptors(Now);
    const commands = { fail: () => Now.plainDateISO('No/Where') };
    const { run, member } = await virtualCluster(raftCluster, { commands, members: ['n1'] });
    await expect(run(member('n1').call.fail())).rejects.toMatchObject({ cause: { name: 'RangeError' } });
    expect(Object.getOwnPropertyDescriptors(Now)).toEqual(before);
  });

  test('reads the time of the call on a shard', async () => {
    function read() {
      return Now.instant().epochMilliseconds - this.now;
    }
    const clock = new ManualClock(1_000_000);
    const { run } = virtualTime(clock, []);
    const sharded = defineSharded({ initial: () => ({}), commands: { read } });
    const cluster = await run(testShardedCluster(sharded, { shards: 1, members: ['n1'], clock, log() {} }));
    onTestFinished(() => run(cluster.close()));
    const db = await run(cluster.connect());
    expect(await run(db.at('key').read())).toBe(0);
  });

  test('keeps the real clock on PBFT, where reading the time of a call throws', async () => {
    const commands = { isRecent: () => Now.instant().epochMilliseconds > 1e12 && Now.plainDateISO().year > 2_000 };
    await using cluster = await pbft.testCluster({ state: {}, commands, accept: () => true, log() {} });
    expect(await (await cluster.connect()).call.isRecent()).toBe(true);
  });
});
