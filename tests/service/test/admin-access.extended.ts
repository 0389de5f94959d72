import * as paxos from '@dsys/paxos/service';
import * as raft from '@dsys/raft/service';
import { memoryNetwork } from '@dsys/transport';
import { describe, expect, test } from 'vitest';
import { secretOf, setup } from './tcp-cluster.ts';

describe.each([
  ['raft', raft.replicate],
  ['paxos', paxos.replicate as unknown as typeof raft.replicate],
])('the admin API of a %s member on loopback', (_, replicate) => {
  async function startAlone(security: object, access: object = {}, network: object = {}) {
    const { members, spare, start } = await setup(security, replicate);
    const logs: string[] = [];
    const log = (level: string, message: string) => logs.push(`${level} ${message}`);
    await start('n1', {
      members: { n1: members.n1 },
      create: 'if-all-empty',
      admin: { listen: spare[0], ...access },
      log,
      ...network,
    });

    async function statusOf(path: string, init: object = {}) {
      const response = await fetch(`http://${spare[0]}${path}`, init);
      await response.arrayBuffer();
      return response.status;
    }
    return { logs, statusOf };
  }

  const customTransport = () => ({ members: ['n1'], transport: memoryNetwork().join('n1') });

  test.each([
    ['a secret', () => startAlone({ secret: secretOf('node') })],
    ['a custom transport', () => startAlone({}, {}, customTransport())],
  ])('serves only probes and metrics with %s and no token, and the member logs the remedy', async (_, start) => {
    const { logs, statusOf } = await start();
    for (const path of ['/live', '/ready', '/metrics?x']) expect(await statusOf(path), path).toBe(200);
    for (const path of ['/status', '/backup', '/rescue', '/metrics/backup', '/backup?/metrics']) {
      expect(await statusOf(path), path).toBe(403);
    }
    for (const path of ['/members', '/metrics']) expect(await statusOf(path, { method: 'POST' }), path).toBe(403);
    expect(logs).toContainEqual(expect.stringMatching(/^warn .*admin: { listen, token }/));
  });

  const token = secretOf('admin');

  test.each([
    ['a secret', () => startAlone({ secret: secretOf('node') }, { token })],
    ['a custom transport', () => startAlone({}, { token }, customTransport())],
  ])('with %s, serves the holder of the token', async (_, start) => {
    const { statusOf } = await start();
    expect(await statusOf('/backup')).toBe(401);
    expect(await statusOf('/backup', { headers: { authorization: `Bearer ${token}` } })).toBe(200);
  });

  test('names admin.listen if the address is missing', async () => {
    await expect(startAlone({}, { listen: undefined, token })).rejects.toThrow('admin.listen must be a string');
  });

  test('needs no token if the member has no credentials', async () => {
    expect(await (await startAlone({})).statusOf('/backup')).toBe(200);
  });
});
