/** The TCP handshake between a member and a peer that announces another release. */

import { Port } from '@dsys/transport/port';
import { expect, onTestFinished, test, vi } from 'vitest';
import { PEER_PROTOCOL } from '../../../packages/core/src/service/tcp-protocol.ts';
import { setup } from './tcp-cluster.ts';

const { min, max } = PEER_PROTOCOL;

/** Starts three members, and restarts n3 as a process that announces this range. */
async function clusterWith(protocol: { min: number; max: number }) {
  const { start, startAll } = await setup();
  const [n1, , n3] = await startAll();
  await n3!.close();

  const { openTransport } = Port.prototype;
  const opening = vi.spyOn(Port.prototype, 'openTransport').mockImplementation(function (this: Port, options) {
    return openTransport.call(this, { ...options, protocol });
  });
  onTestFinished(() => opening.mockRestore());
  return { n1: n1!, restarted: start('n3') };
}

test.each([
  ['previous', { min: min - 1, max: min }],
  ['next', { min: max, max: max + 1 }],
])('a peer of the %s release is accepted', async (_, protocol) => {
  const { restarted } = await clusterWith(protocol);
  expect(await (await restarted).call.add(1)).toBe(1);
});

test('an older peer is refused, and the others keep serving and report it', async () => {
  const { n1, restarted } = await clusterWith({ min: 0, max: min - 1 });
  restarted.catch(() => undefined);
  const warning = { code: 'unreachable', detail: expect.stringMatching(/n3.*supports versions/) };
  await expect.poll(() => n1.health().warnings, { timeout: 120_000 }).toContainEqual(warning);
  expect(await n1.call.add(1)).toBe(1);
});
