/** `close()` waits for its snapshot as long as that makes progress. */
import { describe, expect, test } from 'vitest';
import { gate, PROTOCOL_NAMES, type Scenario, scenario } from './scenario.ts';
import { counter, IDS } from './virtual-cluster.ts';

const MEBIBYTES = 4;

/** The state takes several chunks of a snapshot, and `fill` is the command that the tests edit. */
const filling = (count: number) => ({
  checkIntervalMs: 0,
  commands: {
    ...counter.commands,
    fill(state) {
      state.things = Array.from({ length: MEBIBYTES * 1_024 }, () => 'x'.repeat(1_024));
      state.count = count;
    },
  },
});

/** Makes each write of a member's snapshots wait first. */
function delayWrites(s: Scenario, id: string, wait: () => Promise<void>): void {
  const { snapshots } = s.storage(id);
  const create = snapshots.create.bind(snapshots);
  snapshots.create = async (name) => {
    const writer = await create(name);
    const write = writer.write.bind(writer);
    writer.write = (chunk) => wait().then(() => write(chunk));
    return writer;
  };
}

const sleep = (s: Scenario, ms: number) => new Promise<void>((resolve) => s.clock.wakeAfter(ms, resolve));
const linesWith = (s: Scenario, text: string) => s.logs.filter((line) => line.includes(text));

describe.each(PROTOCOL_NAMES)('%s', (protocol) => {
  async function filled() {
    const s = await scenario(protocol, filling(1));
    const leader = s.leader();
    await s.run(s.member(leader).call.fill());
    return { s, leader };
  }

  test('a slow disk delays close(), which first moves the leadership, and logs its progress', async () => {
    const { s, leader } = await filled();
    delayWrites(s, leader, () => sleep(s, 4_000));
    const startMs = s.clock.now();
    const closed = s.member(leader).close();
    await s.advance(200);
    expect(IDS.filter((id) => id !== leader).map((id) => s.member(id).leader)).not.toContain(leader);

    await s.run(closed);
    expect(s.clock.now() - startMs).toBeGreaterThan(12_000);
    expect(linesWith(s, 'closing without a snapshot')).toEqual([]);
    const levels = linesWith(s, 'waiting for its snapshot').map((line) => line.slice(-4));
    expect(levels.slice(0, 4)).toEqual(['info', 'info', 'warn', 'warn']);

    const db = await s.run(s.start(leader, filling(2)));
    expect([await s.run(db.query.count()), db.health().warnings]).toEqual([1, []]);
  });

  test('a member that is killed during that snapshot keeps its calls', async () => {
    const s = await scenario(protocol, { ...filling(1), ids: ['n1'] });
    await s.run(s.member('n1').call.fill());
    delayWrites(s, 'n1', () => sleep(s, 4_000));
    void s
      .member('n1')
      .close()
      .catch(() => undefined);
    await s.advance(7_000);

    const db = await s.run(s.start('n1'));
    expect(await s.run(db.query.count())).toBe(1);
  });

  test('close() gives up 5 s after the last write, although the others serve calls', async () => {
    const { s, leader } = await filled();
    const [follower] = s.followers();
    const disk = gate();
    let writes = 0;
    delayWrites(s, follower, () => (writes++ === 0 ? sleep(s, 3_000) : disk.opened));

    const startMs = s.clock.now();
    const closed = s.member(follower).close();
    while (linesWith(s, 'closing without a snapshot').length === 0 && s.clock.now() - startMs < 20_000) {
      await s.run(s.member(leader).call.add(1));
      await s.advance(100);
    }
    expect(s.clock.now() - startMs).toBeCloseTo(8_200, -3);
    expect(linesWith(s, 'closing without a snapshot')).toEqual([
      expect.stringContaining('Nothing was encoded or written'),
    ]);
    disk.open();
    await s.run(closed);
  });
});
