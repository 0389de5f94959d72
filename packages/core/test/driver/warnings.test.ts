/** Transport warnings are reported, and both addresses of a peer are tried. */
import { memoryNetwork, type Transport, type TransportWarning } from '@dsys/transport';
import { expect, test } from 'vitest';
import { type Stage, stage } from './puppet.ts';

const lost = (peer: string, address: string): TransportWarning => ({
  kind: 'unreachable',
  peer,
  address,
  reason: 'broken',
  detail: `${peer} can't be reached at ${address}: nobody listens`,
});

/** A transport that has `new:1` configured for b and d, while the log has `old:1`. The test injects the warnings. */
async function withWarnings(...before: readonly TransportWarning[]) {
  const first = await stage();
  first.driver.tell({ type: 'do', outputs: [{ type: 'persist', id: 1, writes: ['begun'] }] });
  await first.clock.settle();
  await first.driver.close();
  let warnings = [...before];
  let tell: (warning: TransportWarning) => void = () => undefined;
  const dialled: string[] = [];
  const transport = Object.assign(Object.create(first.network.join('x')) as Transport, {
    self: 'a',
    peerAddresses: () => new Map(['b', 'd'].map((id) => [id, 'new:1'])),
    setPeers: (peers: ReadonlyMap<string, string>) => void dialled.push([...peers.values()].join()),
    warnings: () => warnings,
    on: (_: string, listener: typeof tell) => {
      tell = listener;
      return () => {
        tell = () => undefined;
      };
    },
  });
  const peers = ['b', 'c', 'd'].map((id) => ({ id, address: 'old:1' }));
  const one: Stage = await stage({
    transport,
    disk: first.disk,
    arrange: (puppet) => {
      puppet.first = [{ type: 'peers', peers }];
    },
  });
  const begin = (warning: TransportWarning): void => {
    warnings.push(warning);
    tell(warning);
  };
  return { ...one, dialled, begin, end: () => (warnings = []) };
}

test('a transport warning is emitted, logged and listed in health, and does not affect readiness', async () => {
  const certificate: TransportWarning = { kind: 'certificate', peer: 'a', expiresAt: 5, detail: 'It runs out' };
  const { driver, clock, lines, begin, end } = await withWarnings(certificate);
  const received: string[] = [];
  driver.on('warning', ({ kind, peer }) => received.push(`${kind} ${peer}`));
  await clock.settle();
  begin({ kind: 'claimed-twice', peer: 'c', addresses: ['x:1', 'y:1'], detail: 'Two processes say that they are c' });
  expect(received).toEqual(['certificate a', 'claimed-twice c']); // The first one predates the listener.
  expect(lines.filter(({ level, fields }) => level === 'warn' && 'kind' in fields)).toHaveLength(2);
  expect(driver.status().warnings).toHaveLength(2);
  expect(driver.health()).toMatchObject({
    ready: true,
    warnings: [
      { code: 'certificate', detail: 'It runs out' },
      { code: 'claimed-twice', detail: 'Two processes say that they are c' },
    ],
  });
  end();
  expect(driver.health().warnings).toEqual([]);
  await driver.close();
});

test('the driver alternates between the logged and configured addresses of an unreachable peer until it connects', async () => {
  const { driver, clock, dialled, begin, end } = await withWarnings();
  await clock.settle();
  expect(dialled).toEqual(['new:1,old:1,new:1']);
  begin(lost('c', 'old:1')); // It has only one address.
  expect([dialled.length, clock.pending.wakers]).toEqual([1, 0]);
  begin(lost('b', 'new:1'));
  expect(dialled.at(-1)).toBe('old:1,old:1,new:1');
  begin(lost('d', 'new:1'));
  expect(dialled.at(-1)).toBe('old:1,old:1,old:1');
  begin(lost('d', 'old:1')); // Ignored, because this address is still being tried.
  expect(dialled).toHaveLength(3);
  clock.advance(30_000);
  expect(dialled.at(-1)).toBe('new:1,old:1,new:1');
  clock.advance(30_000);
  expect(dialled.at(-1)).toBe('old:1,old:1,old:1');
  end();
  clock.advance(60_000);
  expect(dialled).toHaveLength(5);
  expect(clock.pending.wakers).toBe(0);
  begin(lost('b', 'old:1'));
  await driver.close();
  expect(clock.pending.wakers).toBe(0);
});

test('a message above the frame limit is a warning with the remedy, until 30 s after the last attempt', async () => {
  const network = memoryNetwork({ delivery: 'manual', maxFrameBytes: 10 });
  const { clock, driver, lines } = await stage({ transport: network.join('a') });
  network.join('b');
  for (let attempt = 0; attempt < 2; attempt++) {
    driver.tell({ type: 'do', outputs: [{ type: 'send', to: 'b', message: 'much too long' }] });
    clock.turn();
    clock.advance(29_000);
    expect(driver.health().warnings).toEqual([
      { code: 'frame-too-large', detail: expect.stringMatching(/to b.*10 bytes.*max_payload/) },
    ]);
  }
  expect(lines.filter(({ level }) => level === 'warn')).toHaveLength(1);
  clock.advance(1_000);
  expect(driver.health().warnings).toEqual([]);
});
