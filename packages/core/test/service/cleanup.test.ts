/** A failed start and `close` settle only once their resources are free, so that the caller can open them again. */
import { memoryNetwork } from '@dsys/transport';
import { expect, test } from 'vitest';
import { startClient } from '../../src/service/client/client.ts';
import { LifeCycle } from '../../src/service/cluster/life-cycle.ts';
import { connectWithIo } from '../../src/service/custom-io.ts';
import { manualTime, observed, peers, scriptedNetwork, viewReply } from './fakes.ts';

const fail = (): Promise<never> => Promise.reject(Object.assign(new Error('no start'), { code: 'failed' }));

/** Expects that an operation settles with `outcome` only after its 100 ms call of `close`. */
async function expectToWait(operation: (close: () => Promise<void>) => Promise<unknown>, outcome: unknown) {
  const { clock, advance } = manualTime();
  const result = observed(operation(() => new Promise((resolve) => clock.wakeAfter(100, resolve))));
  await advance(99);
  expect(result()).toBe('pending');
  await advance(1);
  expect(result()).toBe(outcome);
}

test("a member's failed start rejects after its shutdown", () =>
  expectToWait((release) => new LifeCycle({} as never, manualTime().clock, { release }).start(fail), 'Error failed'));

test("a failed start rejects after the caller's transport has closed", () =>
  expectToWait((close) => {
    const transport = Object.assign(memoryNetwork().join('c1'), { close });
    return connectWithIo({ transport, members: ['n1'] }, fail);
  }, 'Error failed'));

test("a client's close resolves after its network has closed", () =>
  expectToWait(async (close) => {
    const { name, network, clock } = scriptedNetwork(() => viewReply(['n1'])).sender;
    const members = peers('n1');
    const parts = { name, members, network: { ...network, close }, clock, random: () => 0, timeoutMs: 1_000 };
    await (await startClient(parts)).close();
  }, undefined));
