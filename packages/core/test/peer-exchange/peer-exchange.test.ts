import { codecLaws } from '@dsys/codec/testing';
import { describe, expect, test } from 'vitest';
import { decodeExchangeFrame, type ExchangeMessage, encodeExchangeFrame } from '../../src/peer-exchange/frames.ts';
import { PeerExchange } from '../../src/peer-exchange/peer-exchange.ts';

const peer = (id: string) => ({ id, address: `${id}:1` });
const member = (id: string, index = 9, address = `${id}:1`) => ({ id, address, index });
const REQUEST = { type: 'request', committed: { index: 7, term: 2 } } as const;

/** The node c, which lists a and b, has committed entry 7, and has no leader. */
class Node {
  now = 0;
  leader: string | null = null;
  commitIndex = 7;
  listed = [];
  /** The peers that the transport was opened with. */
  configured: string[] = [];
  logged = [];
  admitted = [];
  updates = 0;
  sent: [string, ExchangeMessage][] = [];

  readonly host = {
    self: 'c',
    view: () => ({
      leader: () => this.leader,
      committed: () => ({ index: this.commitIndex, term: 2 }),
      membersAfter: ({ index }) => this.logged.filter((each) => each.index > index),
    }),
    peers: () => [...this.listed, ...this.configured.map(peer), ...this.admitted],
    send: (to, frame) => this.sent.push([to, decodeExchangeFrame(frame)]),
    setPeers: (listed, admitted) => {
      this.listed = listed;
      this.admitted = admitted;
      this.updates++;
    },
  };
  exchange = new PeerExchange(this.host, 0);

  constructor() {
    this.list('ab').updates = 0;
  }

  list(ids: string): this {
    this.exchange.setListed([...ids].map(peer));
    return this;
  }

  get ids(): string {
    return this.admitted.map(({ id }) => id).join('');
  }

  pass(ms: number): this {
    for (const end = this.now + ms; this.now < end;) this.exchange.tick((this.now += 100));
    return this;
  }

  follow(leader: string | null): this {
    this.leader = leader;
    this.exchange.stepped(this.now);
    return this;
  }

  respond(from: string, ...members): this {
    expect(this.exchange.receive(from, encodeExchangeFrame({ type: 'response', members }), this.now)).toBe(true);
    return this;
  }
}

describe('requests', () => {
  test('go to all peers after a second without a leader, and then every second', () => {
    const node = new Node().follow('a').pass(3_000).follow(null).pass(500).follow(null).pass(400);
    expect(node.sent).toEqual([]);
    expect(node.exchange.leaderlessMs(node.now)).toBe(900);

    node.pass(100);
    expect(node.sent.splice(0)).toEqual([
      ['a', REQUEST],
      ['b', REQUEST],
    ]);
    node.respond('b', member('d')).pass(1_000);
    expect(node.sent.map(([to]) => to)).toEqual(['a', 'b', 'd']);
  });

  test('and the timer end once there is a leader', () => {
    const node = new Node().pass(900).follow('a').pass(3_000);
    expect(node.sent).toEqual([]);
    expect(node.exchange.deadline()).toBeNull();
    expect(node.exchange.leaderlessMs(node.now)).toBe(0);
  });

  test('get each later member once, as its newest configuration has it, and no admitted peer', () => {
    const node = new Node().pass(1_000).respond('a', member('x'));
    node.logged = [member('a', 7), member('b', 8, 'old:1'), member('d', 8), member('b', 9)];
    node.sent = [];
    node.exchange.receive('a', encodeExchangeFrame(REQUEST), node.now);
    expect(node.sent).toEqual([['a', { type: 'response', members: [member('b', 9), member('d', 8)] }]]);
  });

  test('get no response from a node without a later configuration', () => {
    const node = new Node();
    node.logged = [member('a', 7)];
    expect(node.exchange.receive('a', encodeExchangeFrame(REQUEST), 0)).toBe(true);
    expect(node.sent).toEqual([]);
  });

  test('get the 100 members of the newest configurations', () => {
    const node = new Node();
    node.logged = Array.from({ length: 150 }, (_, i) => member(`n${i}`, 8 + i));
    node.exchange.receive('a', encodeExchangeFrame(REQUEST), 0);
    expect(node.sent[0][1].members).toEqual(node.logged.slice(50).reverse());
  });
});

describe('a response', () => {
  test('admits the members that are not listed', () => {
    const node = new Node().pass(1_000).respond('b', ...[...'abcd'].map((id) => member(id)));
    expect(node.admitted).toEqual([peer('d')]);
  });

  test.each([
    ['was not requested', (node: Node) => node.respond('b', member('d'))],
    ['is from a node that was not asked', (node: Node) => node.pass(1_000).respond('x', member('d'))],
    ['is the second to one request', (node: Node) => node.pass(1_000).respond('b').respond('b', member('d'))],
    ['arrives when there is a leader', (node: Node) => node.pass(1_000).follow('a').respond('b', member('d'))],
    ['has only an entry that is committed here', (node: Node) => node.pass(1_000).respond('b', member('d', 7))],
  ])('admits no peer if it %s', (_case, act) => {
    expect(act(new Node()).updates).toBe(0);
  });

  test('changes an address only if its configuration is newer', () => {
    const node = new Node()
      .pass(1_000)
      .respond('a', member('d'), member('e'))
      .respond('b', member('d', 9, 'other:1'));
    expect([node.admitted, node.updates]).toEqual([[peer('d'), peer('e')], 1]);
    node.pass(1_000).respond('b', member('d', 10, 'new:1'));
    expect(node.admitted).toEqual([{ id: 'd', address: 'new:1' }, peer('e')]);
  });

  test('admits no peer beyond 100, but still renews those', () => {
    const many = (prefix: string) => Array.from({ length: 60 }, (_, i) => member(`${prefix}${i}`));
    const node = new Node()
      .pass(1_000)
      .respond('a', ...many('x'))
      .respond('b', ...many('y'));
    expect(node.admitted).toHaveLength(100);
    expect(node.pass(4_000).respond('a', member('x0')).pass(1_000).ids).toBe('x0');
  });
});

describe('an admission', () => {
  const admitting = () => new Node().pass(1_000).respond('b', member('d'), member('e', 12));

  test('ends 5 s after the last response that names the peer', () => {
    const node = admitting().pass(2_000).respond('a', member('e', 12));
    expect(node.pass(2_900).ids).toBe('de');
    expect(node.pass(100).ids).toBe('e');
    expect(node.pass(2_000).ids).toBe('');
  });

  test('ends although the leader keeps changing, and then needs no timer', () => {
    const node = admitting();
    for (let i = 0; i < 10; i++) node.follow(i % 2 === 0 ? 'a' : 'b').pass(500);
    expect([node.ids, node.exchange.deadline()]).toEqual(['', null]);
  });

  test('of the leader lasts as long as it leads', () => {
    const node = admitting().follow('e').pass(20_000).list('ab');
    expect(node.admitted).toEqual([peer('e')]);
    expect(node.sent).toHaveLength(2);
    expect([node.follow('a').ids, node.exchange.deadline()]).toEqual(['', null]);
  });

  test('outlasts a short leadership', () => {
    expect(admitting().follow('e').list('ab').follow(null).ids).toBe('de');
  });

  test('ends when the protocol lists the peer', () => {
    expect(admitting().follow('d').list('abd').ids).toBe('e');
    expect(admitting().list('abd').ids).toBe('e');
  });

  test('of the leader is added to the others', () => {
    expect(admitting().follow('a').list('b').ids).toBe('dea');
  });

  test('ends when the entry that named the peer is committed, unless the peer leads', () => {
    const node = admitting().follow('e');
    node.commitIndex = 12;
    expect(node.list('ab').ids).toBe('e');
    expect(node.follow('a').ids).toBe('');
  });

  test.each([
    ['the protocol stops listing', 'a'],
    ['the transport was only opened with', 'f'],
  ])('keeps a leader that %s, and ends with its leadership', (_case, leader) => {
    const node = new Node();
    node.configured = ['f'];
    expect(node.follow(leader).list('b').pass(20_000).admitted).toEqual([peer(leader)]);
    expect(node.exchange.deadline()).toBeNull();
    expect(node.follow(null).ids).toBe('');
    expect(node.exchange.deadline()).toBe(node.now + 1_000);
  });
});

test('a clone is independent, and the fingerprint tells states apart but not points in time', () => {
  const node = new Node().pass(1_000).respond('b', member('d'));
  const other = new Node();
  other.exchange = node.exchange.clone(other.host);
  other.now = node.now;
  expect(other.exchange.fingerprint(1_000)).toBe(node.exchange.fingerprint(1_000));

  other.respond('a', member('e'));
  expect([node.ids, other.ids]).toEqual(['d', 'de']);
  expect(node.exchange.fingerprint(1_200, (id) => id.toUpperCase())).toBe('D 9 4800;A;800');
  expect(node.follow('a').pass(5_000).exchange.fingerprint(node.now)).toBe(';;');
});

describe('frames', () => {
  const samples: ExchangeMessage[] = [
    { type: 'request', committed: { index: 300, term: 2 } },
    { type: 'response', members: [{ id: 'x', address: 'y', index: 9 }] },
  ];

  test('of version 1 are frozen', () => {
    const frozen = ['ff0100ac0202', 'ff0101010178017909'];
    expect(samples.map((sample) => encodeExchangeFrame(sample).toHex())).toEqual(frozen);
    expect(frozen.map((hex) => decodeExchangeFrame(Buffer.from(hex, 'hex')))).toEqual(samples);
  });

  test.each([
    ['marker', 'fe0100ac0202'],
    ['version', 'ff0200ac0202'],
    ['type', 'ff0102'],
    ['end', 'ff0100ac020200'],
    ['members', `ff010165${'000009'.repeat(101)}`],
    ['members[0].id', `ff0101018002${'78'.repeat(256)}0009`],
    ['members[0].address', `ff01010101788102${'79'.repeat(257)}09`],
    ['members[1].index', 'ff010102017801790901780179'],
  ])('with an invalid %s are rejected', (field, hex) => {
    expect(() => decodeExchangeFrame(Buffer.from(hex, 'hex'))).toThrow(expect.objectContaining({ field }));
  });

  test('of the protocol are left to it', () => {
    expect(new Node().exchange.receive('a', Uint8Array.of(1, 0xff), 0)).toBe(false);
  });

  for (const { name, check } of codecLaws(
    { encode: encodeExchangeFrame, decode: decodeExchangeFrame, samples },
    { runs: 100 },
  )) {
    test(name, check);
  }
});
