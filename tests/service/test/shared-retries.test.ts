/** Queries share their retries during an outage. Failing ones must not hold up a valid one. */
import { expect, test } from 'vitest';
import { refusal, scenario } from './scenario.ts';
import { IDS } from './virtual-cluster.ts';

test("a client's valid query does not wait behind others that all members keep refusing", async () => {
  const s = await scenario('Raft');
  const db = await s.connect();
  let isDown = true;
  s.faults.intercept = (request, deliver) =>
    isDown || (request.type === 'query' && request.query.length > 500) ? refusal('unavailable') : deliver();
  for (let i = 0; i < 40; i++) db.query.count('x'.repeat(500)).catch(() => undefined);
  const valid = db.query.count();
  await s.advance(1_000);

  isDown = false;
  const sinceMs = s.clock.now();
  expect(await s.run(valid)).toBe(0);
  expect(s.clock.now() - sinceMs).toBeLessThan(1_000);
});

test("a leaderless member's valid query does not wait behind others that throw", async () => {
  const s = await scenario('Raft', { queries: { count: (_, n: number) => 'x'.repeat(n).length } });
  const db = s.member(IDS.find((id) => id !== s.leader())!);
  s.faults.isLost = ({ from, to }) => from === db.id || to === db.id;
  await s.advance(3_000);
  expect(db.leader).toBeNull();
  for (let i = 0; i < 40; i++) {
    db.query.count(-1).catch(() => undefined);
    await s.advance(20);
  }
  const valid = db.query.count(1);
  await s.advance(100);

  s.faults.isLost = () => false;
  const sinceMs = s.clock.now();
  expect(await s.run(valid)).toBe(1);
  expect(s.clock.now() - sinceMs).toBeLessThan(1_000);
});
