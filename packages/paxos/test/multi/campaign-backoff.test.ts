/** The pauses between campaigns that lead to no chosen slot. */
import { MemoryDisk, openMemory } from '@dsys/wal';
import { describe, expect, onTestFinished, test } from 'vitest';
import { Harness } from './harness.ts';
import { bytesOf, Cluster } from './running.ts';

describe('a candidate that is always defeated', () => {
  /** The harness's election timeout. A node notices the end of a pause at its next timeout. */
  const TIMEOUT_MS = 300;

  /** Lets n1 campaign and lose. Returns how long it waited before that campaign. */
  function lose(harness: Harness): number {
    const since = harness.now;
    harness.campaign('n1');
    const [{ message }] = harness.take({ from: 'n1', type: 'prepare' });
    const { ballot, mark, disk } = message;
    const promised = { ...ballot, round: ballot.round + 1, id: 'n2' };
    harness.inject({ from: 'n2', to: 'n1', message: { type: 'refused', ballot, promised, mark, disk } });
    return harness.now - since;
  }

  const waitsOf = (harness: Harness, count: number) => Array.from({ length: count }, () => lose(harness));
  const start = (seed = 0) => new Harness(undefined, { seed });

  test('starts two campaigns without a pause, and then doubles its pause up to 10 s, with as much jitter', () => {
    const runs = Array.from({ length: 20 }, (_, seed) => waitsOf(start(seed), 9));
    for (const [i, baseMs] of [0, 0, 600, 1_200, 2_400, 4_800, 9_600, 10_000, 10_000].entries()) {
      const waits = runs.map((run) => run[i]);
      expect(Math.min(...waits)).toBeGreaterThanOrEqual(baseMs);
      expect(Math.max(...waits)).toBeGreaterThan(1.5 * baseMs);
      expect(Math.max(...waits)).toBeLessThanOrEqual(2 * baseMs + TIMEOUT_MS);
    }
  });

  test('stops pausing once a slot is chosen', () => {
    const harness = start();
    waitsOf(harness, 8);
    harness.elect('n2', ['n1', 'n3']);
    harness.propose('n2', 'x');
    harness.pass(100, 1);
    expect(harness.state('n1').chosenIndex).toBe(1);

    for (const waitMs of waitsOf(harness, 2)) expect(waitMs).toBeLessThanOrEqual(TIMEOUT_MS);
  });

  test.each([
    [9_999, true],
    [10_000, false],
  ])('that campaigns %i ms after its pause has ended pauses again: %s', (idleMs, pauses) => {
    const harness = start();
    waitsOf(harness, 8);
    harness.wake('n1', harness.state('n1').campaignBackoff!.until + idleMs);
    lose(harness);
    expect(lose(harness) > TIMEOUT_MS).toBe(pauses);
  });

  test('campaigns at once when leadership is transferred to it', () => {
    const harness = start();
    waitsOf(harness, 8);
    harness.elect('n2', ['n1', 'n3']);
    harness.pass(100, 1);
    harness.transfer('n2', 'n1');
    harness.pass(100, 1);
    expect(harness.state('n1').role).toBe('leader');
  });
});

describe('while a voter with a fast disk keeps campaigning, the voters with slow disks commit', () => {
  /** Starts a cluster with default timeouts. Its flushes take the time in `flushMs`. */
  async function start(ids: readonly string[]) {
    const cluster = new Cluster(ids);
    const { clock, nodes } = cluster;
    const flushMs = new Map<string, number>();
    const disks = new Map(ids.map((id) => [id, new MemoryDisk()]));
    const boot = (how: 'bootstrap' | 'restart', id: string) => {
      const flushTakes = () =>
        new Promise<void>((done) => (flushMs.has(id) ? clock.wakeAfter(flushMs.get(id)!, done) : done()));
      const storage = openMemory(disks.get(id), { flushTakes });
      return cluster.start(how, id, { storage, electionTimeoutMs: undefined, heartbeatMs: undefined });
    };
    for (const id of ids) await boot('bootstrap', id);
    onTestFinished(async () => {
      flushMs.clear();
      await cluster.close();
    });

    /** Returns whether `count` writes succeed, one after the other, within 30 s. */
    async function write(count: number): Promise<boolean> {
      let [applied, isPending] = [0, false];
      for (let ms = 0; ms < 30_000 && applied < count; ms += 20) {
        const leader = [...nodes.values()].find((node) => node.status().role === 'leader');
        if (leader !== undefined && !isPending) {
          isPending = true;
          void leader.propose(bytesOf('x')).then(({ outcome }) => {
            isPending = false;
            if (outcome === 'applied') applied++;
          });
        }
        clock.advance(20);
        await clock.settle();
      }
      return applied === count;
    }

    const leader = await cluster.leader();
    return { cluster, disks, flushMs, boot, write, leader, followers: ids.filter((id) => id !== leader.id) };
  }

  test('if two of the four surviving voters are slow', async () => {
    const { cluster, flushMs, write, leader, followers } = await start(['n1', 'n2', 'n3', 'n4', 'n5']);
    for (const id of followers.slice(0, 2)) flushMs.set(id, 700);
    expect(await write(10)).toBe(true);

    await cluster.stop(leader);
    expect(await write(1)).toBe(true);
  });

  test('if two rivals reach only the slow voter', async () => {
    const { cluster, flushMs, boot, write, leader, followers } = await start(['n1', 'n2', 'n3']);
    cluster.network.cut(leader.id, followers[0]);
    flushMs.set(followers[1], 1_000);
    expect(await write(10)).toBe(true);

    await cluster.stop(leader);
    await boot('restart', leader.id);
    expect(await write(1)).toBe(true);
  });

  test('if the fast voter has a full disk', async () => {
    const { disks, flushMs, write, leader, followers } = await start(['n1', 'n2', 'n3']);
    for (const id of followers) flushMs.set(id, 700);
    expect(await write(10)).toBe(true);

    disks.get(leader.id)!.setFull(true);
    expect(await write(4)).toBe(true);
  });
});
