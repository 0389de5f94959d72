/** A read must see every command that completed before it started, unless it asks for a stale state. */
import { describe, expect, test } from 'vitest';
import { gate, PROTOCOL_NAMES, RequestFailed, scenario } from './scenario.ts';

const QUICK = { timeoutMs: 100 };
const TIMED_OUT = { name: 'NotApplied', code: 'timeout' };

describe.each(PROTOCOL_NAMES)('read barriers on %s', (protocol) => {
  test.each(['a follower', 'the old leader'])('%s that missed a write serves only stale reads', async (role) => {
    const s = await scenario(protocol);
    const client = await s.connect();
    const [follower, other] = s.followers() as [string, string];
    const db = s.member(role === 'a follower' ? follower : s.leader());
    s.faults.intercept = ({ from, to }, deliver) =>
      from === 'client' && to !== db.id ? Promise.reject(new RequestFailed('unreachable', 'no route')) : deliver();
    s.isolate(db.id);
    await s.run(s.member(other).call.add(1));

    const reads = (options: object) => [
      db.with(options).query.count(),
      db.read(({ count }) => count, options),
      client.with(options).query.count(),
    ];
    const results = await s.run(Promise.allSettled([...reads(QUICK), db.members.list(QUICK)]));
    expect(results).toMatchObject(Array(4).fill({ reason: TIMED_OUT }));
    expect(await s.run(Promise.all(reads({ stale: true })))).toEqual([0, 0, 0]);
    const waiting = Promise.all(reads({}));
    await s.advance(100);
    s.heal();
    expect(await s.run(waiting)).toEqual([1, 1, 1]);
  });

  test('a read does not share a barrier that started before it', async () => {
    const s = await scenario(protocol);
    const db = s.member(s.followers()[0]!);
    // The first barrier passes, but its result is delayed until a write has completed elsewhere.
    const delayed = gate();
    const read = db.node.read.bind(db.node);
    db.node.read = (options) => read(options).then((result) => delayed.opened.then(() => result));
    const early = db.query.count();
    await s.advance(100);
    s.isolate(db.id);
    await s.run(s.member(s.leader()).call.add(1));
    const late = db.query.count();
    delayed.open();
    expect(await s.run(early)).toBe(0);
    await s.advance(100);
    s.heal();
    expect(await s.run(late)).toBe(1);
  });

  test('a restarted member serves no client until it has caught up', async () => {
    const s = await scenario(protocol);
    const client = await s.connect();
    const [behind] = s.followers() as [string];
    s.isolate(behind);
    await s.run(client.call.add(1));
    const node = s.startInBackground(behind);
    s.faults.intercept = ({ from, to }, deliver) =>
      from === 'client' && to !== behind ? Promise.reject(new RequestFailed('unreachable', 'no route')) : deliver();
    await expect(s.run(client.with({ timeoutMs: 500, stale: true }).query.count())).rejects.toMatchObject(TIMED_OUT);
    expect(node.isReady).toBe(false);
    s.heal();
    expect(await s.run(client.with({ stale: true }).query.count())).toBe(1);
  });

  test('a waiting read ends at once when its signal aborts, and a closed member serves no read', async () => {
    const s = await scenario(protocol);
    const db = s.member(s.leader());
    s.isolate(db.id);
    const controller = new AbortController();
    const read = db.with({ signal: controller.signal }).query.count();
    await s.advance(20);
    controller.abort();
    const abortedAt = s.clock.now();
    await expect(s.run(read)).rejects.toMatchObject({ name: 'NotApplied', code: 'aborted' });
    expect(s.clock.now()).toBe(abortedAt);
    await s.run(db.close());
    await expect(s.run(db.with({ stale: true }).query.count())).rejects.toMatchObject({ code: 'closed' });
  });
});
