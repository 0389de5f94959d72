import { describe, expect, test } from 'vitest';
import { named, type ServiceEnv } from '../src/index.ts';
import { byHand } from './harness.ts';
import { doing, scriptedSystem, worldOf } from './scripted.ts';

describe('a world of cores', () => {
  const lists = (...ids: string[]) => ({ type: 'peers', peers: ids.map((id) => ({ id, address: id })) }) as const;
  const send = (to: string) => ({ type: 'send', to, message: 'hello' }) as const;
  const system = (enforcesPeers?: boolean) => scriptedSystem([], { nodes: ['n1', 'n2', 'n3'], enforcesPeers });
  const receivers = (world) => world.network.inOrder().map(({ to }) => to);

  test.each([
    [false, ['n2', 'n3']],
    [undefined, ['n3']],
  ])('with enforcesPeers %s, a node that lists n3 sends to %j', (enforcesPeers, expected) => {
    expect(receivers(worldOf(system(enforcesPeers), doing(lists('n3'), send('n2'), send('n3'))))).toEqual(expected);
  });

  test('a node accepts all others until it lists peers, and again after a restart', () => {
    expect(receivers(worldOf(system(), doing(lists(), send('n2'))))).toEqual(['n2']);
    const restarted = worldOf(system(), doing(lists('n3')), 'crash n1 0', 'restart n1', doing(send('n2')));
    expect(receivers(restarted)).toEqual(['n2']);
  });

  test('a frame from an unlisted node is not stepped, and a fork keeps the list', () => {
    const stepped: string[] = [];
    const observe = (_state, { type, input }) => void (type === 'stepped' && input?.from && stepped.push(input.from));
    const greet = (node: string) => named({ type: 'ask', node, client: 2, op: [send('n1')] });
    const watched = { ...system(), monitors: [{ name: 'receipts', init: null, observe, fingerprint: () => '' }] };
    const world = worldOf(watched, greet('n2'), greet('n3'), doing(lists('n3'))).fork();

    for (const { id } of world.network.inOrder()) world.perform(named({ type: 'deliver', frame: id }));
    expect(stepped).toEqual(['n3']);
  });

  test('worlds with different lists have different fingerprints', () => {
    const [one, other] = ['n2', 'n3'].map((id) => worldOf(system(), doing(lists(id))));
    expect(one.nodes.get('n1').fingerprint(0)).not.toBe(other.nodes.get('n1').fingerprint(0));
  });
});

describe('a world of services', () => {
  async function start(enforcesPeers?: boolean) {
    const received: string[] = [];
    const { world, play, frame } = byHand({
      name: 'peers',
      nodes: ['n1', 'n2', 'n3'],
      enforcesPeers,
      start({ id, transport }: ServiceEnv) {
        transport.receive((from) => received.push(`${from}>${id}`));
        return transport;
      },
    });
    await play('boot');
    return { transportOf: (id: string) => world.nodes.get(id).service, play, frame, received };
  }

  test('has no peer lists if enforcesPeers is false', async () => {
    const { transportOf } = await start(false);
    expect(transportOf('n1').setPeers).toBeUndefined();
  });

  test('nodes that never list peers exchange frames', async () => {
    const { transportOf, play, frame, received } = await start();
    transportOf('n1').send('n2', Uint8Array.of(1));
    await play(`deliver ${frame(() => true)}`);
    expect(received).toEqual(['n1>n2']);
  });

  test('two nodes exchange frames only while each lists the other', async () => {
    const { transportOf, play, frame, received } = await start();
    const peers = new Map([['n3', 'host:1']]);
    transportOf('n1').setPeers(peers);
    expect(transportOf('n1').peerAddresses()).toEqual(peers);
    expect(['n2', 'n3'].map((to) => transportOf('n1').send(to, Uint8Array.of(1)))).toEqual(['unknown-peer', 'queued']);

    transportOf('n2').send('n1', Uint8Array.of(2));
    transportOf('n3').send('n1', Uint8Array.of(3));
    for (const byte of [1, 2, 3]) await play(`deliver ${frame((bytes) => bytes[0] === byte)}`);
    expect(received).toEqual(['n1>n3', 'n3>n1']);
  });

  test('setPeers rejects what a real transport rejects', async () => {
    const transport = (await start()).transportOf('n1');
    expect(() => transport.setPeers({ n2: 'host:1' })).toThrow(TypeError);
    expect(() => transport.setPeers(new Map([['', 'host:1']]))).toThrow(RangeError);
  });
});
