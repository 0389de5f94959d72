import { afterEach, beforeEach, expect, type MockInstance, test, vi } from 'vitest';
import * as clients from '../src/clients/index.js';
import * as driver from '../src/driver/index.js';
import * as rehearsal from '../src/entry-points/rehearsal.js';
import * as upgradeTesting from '../src/entry-points/upgrade-testing.js';
import * as main from '../src/index.js';
import { withDefaults } from '../src/options.js';
import { bytes, Cluster, clusterOf, keyOf } from './node-parts.js';

let c: Cluster;
let warn: MockInstance;
beforeEach(() => {
  c = new Cluster();
  warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
});
afterEach(async () => {
  warn.mockRestore();
  await c.close();
});

const badOption = (option: string, text: string) =>
  expect.objectContaining({ code: 'bad-option', option, message: expect.stringContaining(text) });

test('deprecated exports are aliases of the current ones', () => {
  expect(main.evidence).toBe(main.findEquivocations);
  expect(main.convicts).toBe(main.verifyEquivocation);
  expect(main.claimsIn).toBe(main.signaturesIn);
  expect(driver.answerClients).toBe(driver.serveClients);
  expect(clients.introduction).toBe(clients.clientCredentials);
  expect(rehearsal.twoReleases).toBe(upgradeTesting.mockUpgrade);
  expect(rehearsal.guardOfBoth).toBe(upgradeTesting.mockUpgradeAuthenticator);
  expect(main.readDisk([])).toMatchObject({ hasForgotten: false, hasLostState: false });
});

test.each([
  ['viewChangeMs', 'viewChangeTimeoutMs'],
  ['openRequests', 'maxRequestsPerClient'],
  ['openBytes', 'maxBytesPerClient'],
  ['waitingRequests', 'maxPendingRequests'],
  ['waitingBytes', 'maxPendingBytes'],
])('the replica option %s has the same effect as %s', (old, current) => {
  expect(withDefaults({ [old]: 777 })).toMatchObject({ [old]: 777 });
  expect(withDefaults({ [current]: 777 })).toEqual(withDefaults({ [old]: 777 }));
  expect(() => withDefaults({ [old]: 0 })).toThrow(badOption(old, current));
  expect(() => withDefaults({ [current]: 0 })).toThrow(badOption(current, current));
  expect(() => withDefaults({ [old]: 777, [current]: 778 })).toThrow(RangeError);
  expect(warn).not.toHaveBeenCalled();
});

test('PbftClient applies patienceMs and tryMs', async () => {
  const delays: number[] = [];
  const clock = {
    now: () => 0,
    nextTurn: () => () => undefined,
    wakeAfter(ms: number) {
      delays.push(ms);
      return () => undefined;
    },
  };
  const options = { cluster: c.of, key: keyOf(100), transport: c.clientNetwork.join('client'), clock };
  expect(() => clients.PbftClient.open({ ...options, tryMs: 0 })).toThrow(badOption('tryMs', 'timeoutMs'));
  const client = clients.PbftClient.open({ ...options, patienceMs: 123, tryMs: 456 });
  const proposed = client.propose(bytes('x'));
  await client.close();
  await proposed;
  expect(delays).toEqual(expect.arrayContaining([123, 456]));
});

test('serveClients validates openRequests and openBytes as their replacements', async () => {
  const [node, transport] = [await c.start('n1'), c.clientNetwork.join('second')];
  const serve = (options: driver.ServeClientsOptions) => () => driver.serveClients(node, transport, options);
  expect(serve({ openRequests: 0 })).toThrow(badOption('openRequests', 'maxRequestsPerClient'));
  expect(serve({ openBytes: 0 })).toThrow(badOption('openBytes', 'maxBytesPerClient'));
});

test('renamed events are emitted under both names', async () => {
  const node = await c.start('n1', 'bootstrap', { incarnation: 2 });
  expect(node.status()).toMatchObject({ isVoter: false, abstains: 'replaced' });
  const subscribe = vi.spyOn(node['driver'], 'on');
  const events: unknown[] = [];
  for (const name of ['liar', 'equivocation', 'abstains', 'votingDisabled'] as const)
    node.on(name, (event) => events.push(event));
  const accusation = { replica: 'n2', statements: [] };
  const [liar, abstains] = [
    { type: 'liar', accusation },
    { type: 'abstains', reason: 'replaced' },
  ];
  for (const event of [liar, abstains]) for (const [, listener] of subscribe.mock.calls) listener(event as never);
  expect(events).toEqual([
    liar,
    { type: 'equivocation', proof: accusation },
    abstains,
    { type: 'votingDisabled', reason: 'replaced' },
  ]);
});

test('an unknown option causes exactly one warning, with a suggestion', async () => {
  await c.start('n1', 'bootstrap', { viewChangeTimeout: 5 } as never);
  await c.client().propose(bytes('x'), { signal: AbortSignal.abort(), sginal: 1 } as never);
  main.checkCluster(main.checkCluster(clusterOf(4, { batchSize: 1 } as never)));
  expect(warn.mock.calls.flat()).toEqual([
    expect.stringMatching(/PbftNode.bootstrap: unknown option "viewChangeTimeout".*"viewChangeTimeoutMs"/),
    expect.stringMatching(/PbftClient.propose: unknown option "sginal"/),
    expect.stringMatching(/PbftCluster: unknown option "batchSize".*"batchRequests"/),
  ]);
});
