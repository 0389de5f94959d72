import * as paxos from '@dsys/paxos/service';
import * as raft from '@dsys/raft/service';
import { describe, expect, test } from 'vitest';
import { secretOf, setup } from './tcp-cluster.js';

describe.each([
  ['raft', raft.replicate],
  ['paxos', paxos.replicate as unknown as typeof raft.replicate],
])('the admin API of a %s member on loopback', (_, replicate) => {
  async function startAlone(security: object, access: object = {}) {
    const { members, spare, start } = await setup(security, replicate);
    const logs: string[] = [];
    const log = (level: string, message: string) => logs.push(`${level} ${message}`);
    await start('n1', {
      members: { n1: members.n1 },
      create: 'if-all-empty',
      admin: { listen: spare[0], ...access },
      log,
    });

    async function statusOf(path: string, init: object = {}) {
      const response = await fetch(`http://${spare[0]}${path}`, init);
      await response.arrayBuffer();
      return response.status;
    }
    return { logs, statusOf };
  }

  test('serves only probes and metrics with a secret and no token, and the member logs the remedy', async () => {
    const { logs, statusOf } = await startAlone({ secret: secretOf('node') });
    for (const path of ['/live', '/ready', '/metrics?x']) expect(await statusOf(path), path).toBe(200);
    for (const path of ['/status', '/backup', '/rescue', '/metrics/backup', '/backup?/metrics']) {
      expect(await statusOf(path), path).toBe(403);
    }
    for (const path of ['/members', '/metrics']) expect(await statusOf(path, { method: 'POST' }), path).toBe(403);
    expect(logs).toContainEqual(expect.stringMatching(/^warn .*admin: { listen, token }/));
  });

  test('serves the holder of the token', async () => {
    const token = secretOf('admin');
    const { statusOf } = await startAlone({ secret: secretOf('node') }, { token });
    expect(await statusOf('/backup')).toBe(401);
    expect(await statusOf('/backup', { headers: { authorization: `Bearer ${token}` } })).toBe(200);
  });

  test('needs no token if the member has no credentials', async () => {
    expect(await (await startAlone({})).statusOf('/backup')).toBe(200);
  });
});
