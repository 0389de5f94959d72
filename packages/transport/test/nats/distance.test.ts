import { expect, test } from 'vitest';
import type { NatsTransport } from '../../src/nats/index.ts';
import { openNatsOn } from '../../src/nats/open.ts';
import { ManualMachine } from '../manual-harness.ts';
import { turns } from '../tcp/network.ts';
import { VirtualNetwork } from '../virtual-network.ts';
import { MemoryBroker } from './broker.ts';

async function passes(machine: ManualMachine, seconds: number): Promise<void> {
  for (let i = 0; i < seconds * 10; i++) {
    machine.pass(100);
    await turns(1);
  }
}

function distinct(machine: ManualMachine): void {
  let draws = 0;
  machine.random = () => (++draws * 0.618) % 1;
}

test('nodes connect and stay connected when the broker latency exceeds handshakeTimeoutMs', async () => {
  const machine = new ManualMachine();
  distinct(machine);
  const broker = new MemoryBroker();
  broker.delay = (deliver) => void machine.after(1500, deliver);
  const nodes: NatsTransport[] = [];
  const events: string[] = [];
  for (const [self, other] of ['ab', 'ba'])
    nodes.push(
      await openNatsOn(machine, {
        self: self!,
        connection: () => broker.connect(self!),
        peers: new Map([[other!, '']]),
      }),
    );
  for (const node of nodes) {
    node.on('up', () => events.push(`${node.self} up`));
    node.on('down', ({ reason }) => events.push(`${node.self} down ${reason}`));
  }
  await passes(machine, 60);
  const settled = events.length;
  await passes(machine, 60);
  expect(events.slice(settled)).toEqual([]);
  expect(nodes.map((node) => node.send(node.self === 'a' ? 'b' : 'a', new Uint8Array(1)))).toEqual([
    'queued',
    'queued',
  ]);
  expect(events.filter((event) => event === 'a up').length).toBeGreaterThan(0);
  expect(events.at(-1)).toMatch(/up$/);
});

test.each([true, false])(
  'two processes with one ID that missed each other at the start are detected and do not evict each other forever; they dial: %s',
  async (dial) => {
    const machine = new ManualMachine();
    distinct(machine);
    const broker = new MemoryBroker();
    broker.delay = (deliver) => void machine.after(1, deliver);
    const open = (self: string, name: string, peers: string[]): Promise<NatsTransport> =>
      openNatsOn(machine, {
        self,
        connection: () => broker.connect(name),
        ...(peers.length > 0 && { peers: new Map(peers.map((id) => [id, ''])) }),
      });
    const n1 = await open('n1', 'n1', ['n3']);
    let ups = 0;
    n1.on('up', () => ups++);
    const copies = [await open('n3', 'first', dial ? ['n1'] : [])];
    await passes(machine, 2);
    expect(ups).toBe(1);
    broker.lossesTo.set('first', 1); // The second process's probe.
    copies.push(await open('n3', 'second', dial ? ['n1'] : []));
    await passes(machine, 60);
    const told = [n1, ...copies].map((node) =>
      node.warnings!().some(({ kind, peer }) => kind === 'claimed-twice' && peer === 'n3'),
    );
    expect(told).toEqual([true, dial, dial]);
    const before = ups;
    await passes(machine, 60);
    // Where they dial, n1 can refuse the earlier one; else both answer whatever it says, and it waits longer and longer.
    expect(ups - before).toBeLessThanOrEqual(dial ? 0 : 200);
  },
);

test('a dial that times out after the peer has connected does not report it as unreachable', async () => {
  const network = new VirtualNetwork();
  const a = await network.openNats('a', ['b']);
  await network.pass(500);
  await network.openNats('b', ['a']);
  await network.pass(10_000);
  expect(a.warnings!()).toEqual([]);
});
