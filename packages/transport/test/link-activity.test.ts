import { afterEach, expect, test } from 'vitest';
import { memoryNetwork, multiplex, type Transport } from '../src/index.ts';
import { isUp, ManualClock, Network, until } from './tcp/network.ts';

const network = new Network();
afterEach(() => network.dispose());

function reportsOf(transport: Transport) {
  const reports: [peer: string, bytes: number, unfinishedMs: number][] = [];
  return { reports, unsubscribe: transport.onLinkActivity!((...report) => reports.push(report)) };
}

test('a channel reports the large frames of other channels until the listener unsubscribes', () => {
  const memory = memoryNetwork({ delivery: 'manual' });
  const [a, b] = [multiplex(memory.join('a')), multiplex(memory.join('b'))];
  const [own, other] = [a.channel('own'), a.channel('x')];
  const { reports, unsubscribe } = reportsOf(b.channel('own'));
  own.send('b', new Uint8Array(30_000));
  other.send('b', new Uint8Array(100));
  other.send('b', new Uint8Array(20_000));
  memory.deliver();
  unsubscribe();
  other.send('b', new Uint8Array(20_000));
  memory.deliver();
  expect(reports).toEqual([['a', 20_002, 0]]);
});

test('TCP reports the parts of a frame on the control lane, but not on the bulk lane', async () => {
  const n1 = await network.open('n1', {}, new ManualClock());
  const n2 = await network.open('n2', {}, new ManualClock());
  n1.setPeers(new Map([['n2', n2.address!]]));
  n2.setPeers(new Map([['n1', n1.address!]]));
  await until(() => isUp(n1, 'n2') && isUp(n2, 'n1'));
  const { reports } = reportsOf(n2);
  let frames = 0;
  n2.receive(() => frames++);
  n1.send('n2', new Uint8Array(500_000), 'bulk');
  await until(() => frames === 1);
  expect(reports).toEqual([]);
  n1.send('n2', new Uint8Array(500_000));
  await until(() => frames === 2);
  expect(reports[0]).toEqual(['n1', expect.any(Number), 0]);
});

test('a channel reports every read only if the underlying transport does', async () => {
  const nested = (transport: Transport) => multiplex(multiplex(transport).channel('outer')).channel('inner');
  expect(nested(await network.open('n1', {}, new ManualClock())).reportsEveryRead).toBe(true);
  expect(nested(memoryNetwork().join('n1')).reportsEveryRead).toBeUndefined();
});
