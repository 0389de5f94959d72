import { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';
import { afterEach, describe, expect, test } from 'vitest';
import { alternating, connectToAny } from '../../src/tcp/happy-eyeballs.ts';
import { ManualMachine } from '../manual-harness.ts';
import { isUp, Network, until } from './network.ts';

/** A fake network in which each address connects or fails after a given delay. */
function dial(answers: Readonly<Record<string, { connectsIn?: number; failsIn?: number }>>) {
  const machine = new ManualMachine();
  const destroyed: string[] = [];
  const dialled: string[] = [];
  const outcomes: string[] = [];
  const giveUp = connectToAny(
    { host: 'n2.example.org', port: 7000 },
    {
      machine,
      onConnected: (socket) => outcomes.push(`${(socket as Socket & { at: string }).at} after ${machine.now()} ms`),
      onFailed: (detail) => outcomes.push(detail),
    },
    {
      lookup: (_host, done) => done(null, Object.keys(answers)),
      connect: ({ host }) => {
        dialled.push(host);
        const { connectsIn, failsIn } = answers[host]!;
        const socket = Object.assign(new EventEmitter(), { at: host, destroy: () => destroyed.push(host) });
        if (connectsIn !== undefined) machine.after(connectsIn, () => socket.emit('connect'));
        if (failsIn !== undefined) machine.after(failsIn, () => socket.emit('error', new Error(`${host} refuses`)));
        return socket as unknown as Socket;
      },
    },
  );
  return { machine, destroyed, dialled, outcomes, giveUp };
}

describe('a peer whose name has several addresses', () => {
  test('is reached with 300 ms of latency even if its other address is dead', () => {
    for (const order of [
      { '2001:db8::1': {}, '192.0.2.1': { connectsIn: 300 } },
      { '192.0.2.1': { connectsIn: 300 }, '2001:db8::1': {} },
      { '192.0.2.1': { connectsIn: 300 }, '2001:db8::1': { failsIn: 10 } },
    ]) {
      const { machine, outcomes, destroyed } = dial(order);
      machine.pass(2000);
      const delay = Object.keys(order)[0] === '192.0.2.1' ? 0 : 250;
      expect(outcomes).toEqual([`192.0.2.1 after ${delay + 300} ms`]);
      expect(destroyed.includes('192.0.2.1')).toBe(false);
    }
  });

  test('fails with every address’s error if all refuse', () => {
    const { machine, outcomes } = dial({ '2001:db8::1': { failsIn: 5 }, '192.0.2.1': { failsIn: 400 } });
    machine.pass(2000);
    expect(outcomes).toEqual(['2001:db8::1 refuses; 192.0.2.1 refuses']);
  });

  test('fails if the name does not resolve', () => {
    const failures: string[] = [];
    const parts = {
      machine: new ManualMachine(),
      onConnected: () => undefined,
      onFailed: (detail: string) => failures.push(detail),
    };
    connectToAny({ host: 'n3', port: 7000 }, parts, {
      lookup: (host, done) => done(new Error(`getaddrinfo ENOTFOUND ${host}`), []),
      connect: () => {
        throw new Error('there is nothing to connect to');
      },
    });
    expect(failures).toEqual(['getaddrinfo ENOTFOUND n3']);
  });

  test('has all attempts closed when the dial is canceled', () => {
    const { machine, outcomes, destroyed, giveUp } = dial({ '2001:db8::1': {}, '192.0.2.1': { connectsIn: 300 } });
    machine.pass(260);
    giveUp();
    machine.pass(2000);
    expect([outcomes, destroyed]).toEqual([[], ['2001:db8::1', '192.0.2.1']]);
  });

  test('is tried with alternating address families, at no more than eight addresses', () => {
    expect(alternating(['2::1', '2::2', '2::3', '1.0.0.1', '1.0.0.2'])).toEqual([
      '2::1',
      '1.0.0.1',
      '2::2',
      '1.0.0.2',
      '2::3',
    ]);
    expect(alternating(['1.0.0.1', '2::1', '2::2'])).toEqual(['1.0.0.1', '2::1', '2::2']);
    expect(alternating([])).toEqual([]);
    const many = Object.fromEntries(Array.from({ length: 20 }, (_, i) => [`192.0.2.${i}`, {}]));
    const { machine, dialled } = dial(many);
    machine.pass(10_000);
    expect(dialled).toHaveLength(8);
  });
});

describe('a name', () => {
  const network = new Network();
  afterEach(() => network.dispose());

  test('is looked up', async () => {
    const [n1, n2] = [await network.open('n1'), await network.open('n2')];
    n2.setPeers(new Map([['n1', n1.address!.replace('127.0.0.1', 'localhost')]]));
    n1.setPeers(new Map([['n2', '127.0.0.1:1']]));
    await until(() => isUp(n1, 'n2') && isUp(n2, 'n1'));
  });
});
