/** What the transport can't mend is told; and a peer with two addresses is tried at both. */
import type { Transport, TransportWarning } from '@dsys/transport';
import { expect, test } from 'vitest';
import { type Stage, stage } from './puppet.js';

const lost = (peer: string, address: string): TransportWarning => ({
  kind: 'unreachable',
  peer,
  address,
  reason: 'broken',
  detail: `${peer} can't be reached at ${address}: nobody listens`,
});

/** A transport that was told `new:1` for b and d, of whom the log has `old:1`; a hand says what troubles there are. */
async function troubled(...before: readonly TransportWarning[]) {
  const first = await stage();
  first.driver.tell({ type: 'do', outputs: [{ type: 'persist', id: 1, writes: ['begun'] }] });
  await first.clock.settle();
  await first.driver.close();
  let troubles = [...before];
  let tell: (trouble: TransportWarning) => void = () => undefined;
  const dialled: string[] = [];
  const transport = Object.assign(Object.create(first.network.join('x')) as Transport, {
    self: 'a',
    peerAddresses: () => new Map(['b', 'd'].map((id) => [id, 'new:1'])),
    setPeers: (peers: ReadonlyMap<string, string>) => void dialled.push([...peers.values()].join()),
    troubles: () => troubles,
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
  const begin = (trouble: TransportWarning): void => {
    troubles.push(trouble);
    tell(trouble);
  };
  return { ...one, dialled, begin, end: () => (troubles = []) };
}

test('a trouble is an event, a line of the log and a warning, and no reason to send requests elsewhere', async () => {
  const certificate: TransportWarning = { kind: 'certificate', peer: 'a', expiresAt: 5, detail: 'It runs out' };
  const { driver, clock, lines, begin, end } = await troubled(certificate);
  const heard: string[] = [];
  driver.on('trouble', ({ kind, peer }) => heard.push(`${kind} ${peer}`));
  await clock.settle();
  begin({ kind: 'claimed-twice', peer: 'c', addresses: ['x:1', 'y:1'], detail: 'Two processes say that they are c' });
  expect(heard).toEqual(['certificate a', 'claimed-twice c']); // the first was there before anybody could listen
  expect(lines.filter(({ level, fields }) => level === 'warn' && 'kind' in fields)).toHaveLength(2);
  expect(driver.status().troubles).toHaveLength(2);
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

test('a peer out of reach is tried where the log has it, and again where the node was told, until it is there', async () => {
  const { driver, clock, dialled, begin, end } = await troubled();
  await clock.settle();
  expect(dialled).toEqual(['new:1,old:1,new:1']);
  begin(lost('c', 'old:1')); // it has one address only
  expect([dialled.length, clock.pending.wakers]).toEqual([1, 0]);
  begin(lost('b', 'new:1'));
  expect(dialled.at(-1)).toBe('old:1,old:1,new:1');
  begin(lost('d', 'new:1'));
  expect(dialled.at(-1)).toBe('old:1,old:1,old:1');
  begin(lost('d', 'old:1')); // too early to judge: it has its turn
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
