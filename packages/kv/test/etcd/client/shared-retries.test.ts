/** The retries that a client's calls share, with scripted attempts, on a clock that the test advances. */
import { ManualClock } from '@dsys/core/driver';
import { expect, onTestFinished, test } from 'vitest';
import { Caller, READ, WRITE } from '../../../src/etcd/client/caller.ts';
import { failureOfStatus } from '../../../src/etcd/client/failure.ts';
import { clientSettingsOf } from '../../../src/etcd/client/options.ts';
import { scriptedEtcd } from '../scripted-etcd.ts';

async function setUp() {
  const clock = new ManualClock();
  const caller = new Caller(clientSettingsOf({ endpoints: (await scriptedEtcd({})).url, log() {} }), clock);
  onTestFinished(() => {
    caller.close();
    return clock.settle();
  });
  await caller.run(READ, {}, async () => undefined);

  async function elapse(ms: number) {
    const endMs = clock.now() + ms;
    for (await clock.settle(); clock.now() < endMs; await clock.settle()) clock.advance(25);
  }

  return { caller, elapse };
}

test.each([
  ['writes that the store refuses', WRITE, failureOfStatus(5, 'etcdserver: requested lease not found')],
  ['reads that keep failing', { ...READ }, failureOfStatus(2, 'disk on fire')],
])('after an outage, a valid call does not wait behind %s', async (_, policy, failure) => {
  const { caller, elapse } = await setUp();
  let [isDown, hasSucceeded] = [true, false];
  for (let i = 0; i <= 40; i++) {
    const call = caller.run(policy, {}, async () => {
      if (isDown) throw failureOfStatus(14, 'etcdserver: no leader');
      if (i < 40) throw failure;
      hasSucceeded = true;
    });
    call.catch(() => undefined);
  }

  await elapse(500);
  isDown = false;
  await elapse(500);
  expect(hasSucceeded).toBe(true);
});

test.each([
  [14, 'etcdserver: server stopped'],
  [8, 'etcdserver: too many requests'],
])('calls keep taking turns while the member answers with status %i, %s', async (status, text) => {
  const { caller, elapse } = await setUp();
  const policy = { ...READ };
  let attempts = 0;
  async function attempt() {
    attempts++;
    throw failureOfStatus(status, text);
  }

  for (let i = 0; i < 40; i++) caller.run(policy, {}, attempt).catch(() => undefined);
  await elapse(1_000);
  expect(attempts).toBeLessThan(50);
});
