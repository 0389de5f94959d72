/** Trial calls while the probes of all nodes fail. */
import { expect, test } from 'vitest';
import { never } from './clock.ts';
import { codeOf, fail, IDS, KEY, KEYS, keysOf, setUp } from './harness.ts';

/** Opens a pool whose nodes have been ejected by their probes, and have failed one more. */
async function allEjected(options = {}) {
  const setup = await setUp(options);
  for (const id of IDS) setup.down.add(id);
  await setup.clock.advance(4_000);
  setup.log.length = 0;
  return { ...setup, call: () => setup.pool.run(KEY, String).catch(codeOf) };
}

/** Opens a pool whose probes all fail, and whose nodes have been readmitted by trial calls. */
async function allReadmitted(options = {}) {
  const setup = await allEjected(options);
  for (const id of IDS) await setup.pool.run(keysOf(id)[0]!, String);
  await setup.clock.advance();
  setup.log.length = 0;
  return setup;
}

test('a successful trial call readmits its node, which stays up although its probes fail', async () => {
  const { clock, log, call } = await allEjected();
  expect(await Promise.all([call(), call()])).toEqual(['a', 'no-node-up']);
  await clock.advance(30_000);
  expect(log).toEqual(['readmit a']);
});

test.each([
  { failover: false, serving: ['abc', 'abc', 'abc'] },
  { failover: true, serving: ['a', 'ab', 'abc'] },
])('a rolling fix of the probe fails no call: %o', async ({ failover, serving }) => {
  const { pool, clock, down } = await allReadmitted({ failover });
  for (const [step, id] of IDS.entries()) {
    down.delete(id);
    await clock.advance(10_000);
    const answers = await Promise.all(KEYS.map((key) => pool.run(key, String)));
    expect([...new Set(answers)].sort().join('')).toBe(serving[step]);
  }
});

test.each([false, true])('a node that drains after its probe was fixed is ejected, failover: %s', async (failover) => {
  const { clock, down, log } = await allReadmitted({ failover });
  down.clear();
  await clock.advance(1_000);
  down.add('a');
  await clock.advance(3_000);
  expect(log).toEqual(['eject a']);
});

test('failed probes eject a readmitted node only once a node that passes its probes is up', async () => {
  const { clock, down, log, call } = await allEjected({ failover: true, healthyThreshold: 5 });
  expect(await call()).toBe('a');
  down.delete('b');
  await clock.advance(6_000);
  expect(log).toEqual(['readmit a', 'readmit b', 'eject a']);
});

test('a pool whose probe has never passed serves calls, and reports the probe', async () => {
  const { pool, clock, get } = await setUp({ probe: () => false });
  await clock.advance(1_400);
  expect(await get()).toBe('a');
  expect(pool.status().nodes[0]).toMatchObject({ state: 'up', lastError: expect.stringContaining('returned false') });
});

test('failed calls eject a readmitted node again', async () => {
  const { clock, log, call, failRounds } = await allEjected();
  await call();
  await clock.advance(1_000);
  await failRounds(3);
  expect(log).toEqual(['readmit a', 'eject a']);
});

test('if the servers are down, trial calls become rare, and do not delay the readmission', async () => {
  const { pool, clock, down, get } = await allEjected();
  const trialSeconds: number[] = [];
  for (let second = 0; second < 32; second++) {
    if ((await get()) === 'ECONNRESET') trialSeconds.push(second);
    expect(await get()).toBe('no-node-up');
    await clock.advance(1_000);
  }
  expect(trialSeconds).toEqual([0, 1, 3, 7, 15, 23, 31]);
  down.clear();
  await clock.advance(2_000);
  expect(pool.status().up).toBe(3);
});

test("a trial call that gets an application's error is repeated, and starts no timer", async () => {
  const { pool, clock, call } = await allEjected();
  await expect(pool.run(KEY, () => JSON.parse('{'))).rejects.toThrow(SyntaxError);
  expect(await call()).toBe('a');
  await pool.close();
  expect(clock.timers.size).toBe(0);
});

test('while a trial call hangs, other calls fail fast', async () => {
  const { pool, clock, call } = await allEjected();
  void pool.run(KEY, never).catch(codeOf);
  await clock.advance(1_500);
  expect(await call()).toBe('no-node-up');
});

test('an unused trial is withdrawn when another node passes a probe', async () => {
  const { clock, down, call } = await allEjected();
  down.delete('b');
  await clock.advance(2_000);
  expect(await call()).toBe('node-down');
});

test('one failed probe of the last healthy node starts no trial', async () => {
  const { clock, down, get } = await setUp({ nodes: ['b', 'a'] });
  down.add('a');
  await clock.advance(5_000);
  down.add('b');
  await clock.advance(1_000);
  expect(await get()).toBe('node-down');
});

test('a node that cannot be opened does not prevent trials on the others', async () => {
  const { call } = await allEjected({ open: (id: string) => (id === 'b' ? fail() : id) });
  expect(await call()).toBe('a');
});

test('a node that needs a reset gets no trial call, which could read a stale value', async () => {
  const { call } = await allEjected({ reset: () => {} });
  expect(await call()).toBe('no-node-up');
});
