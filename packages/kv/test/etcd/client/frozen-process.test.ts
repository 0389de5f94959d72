/** A client whose process is frozen, while a load balancer may forget its connection. */
import { ManualClock } from '@dsys/core/driver';
import { expect, onTestFinished, test } from 'vitest';
import { Connection } from '../../../src/etcd/client/connection.ts';
import { clientSettingsOf } from '../../../src/etcd/client/options.ts';
import { scriptedEtcd } from '../scripted-etcd.ts';

async function connectionWithCall() {
  const { url } = await scriptedEtcd({});
  const settings = clientSettingsOf({ endpoints: url });
  const clock = new ManualClock();
  const connection = new Connection(settings.endpoints[0], settings, clock, () => undefined);
  onTestFinished(() => {
    connection.destroy('the test is over');
    return clock.settle();
  });
  await connection.ready;

  const failures: unknown[] = [];
  const call = { isRepeatable: false, fail: (failure: unknown) => failures.push(failure) };
  connection.request(call, { ':method': 'POST', ':path': '/etcdserverpb.Watch/Watch' }).on('error', () => undefined);
  return { clock, connection, call, failures };
}

test.each(['a new call', 'a timer', 'the end of the open call'])(
  'after a freeze of 31 s, a connection with an open call takes no new one if %s comes first',
  async (first) => {
    const { clock, connection, call, failures } = await connectionWithCall();

    clock.stall(31_000);
    if (first === 'a timer') clock.advance(500);
    if (first === 'the end of the open call') connection.release(call);

    expect(connection.isAvailable()).toBe(false);
    expect(failures).toEqual([]);
  },
);

test('shorter freezes do not add up', async () => {
  const { clock, connection } = await connectionWithCall();

  for (let freezes = 0; freezes < 3; freezes++) {
    clock.stall(29_000);
    clock.advance(500);
  }

  expect(connection.isAvailable()).toBe(true);
});

test('a connection without calls is closed after 30 s, and not before', async () => {
  const { clock, connection, call } = await connectionWithCall();
  connection.release(call);

  clock.advance(29_000);
  expect(connection.isAvailable()).toBe(true);
  clock.advance(2_000);
  expect([connection.isAvailable(), connection.isClosed]).toEqual([false, true]);
});
