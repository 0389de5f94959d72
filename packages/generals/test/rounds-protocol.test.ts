import { Driver, ManualClock } from '@dsys/core/driver';
import { NO_FAULTS, simulate } from '@dsys/sim';
import { memoryNetwork } from '@dsys/transport';
import { expect, test } from 'vitest';
import { oralMessages, phaseKing, signedMessages, toProtocol } from '../src/index.ts';
import { keys } from './keys.ts';
import { worldOf } from './simulations.ts';

const NODES = ['n1', 'n2', 'n3', 'n4'];
/** Bounded message delays and no other faults, so that the synchronous model holds. */
const profile = { ...NO_FAULTS, latencyUs: [1000, 40_000], slowOneIn: 0, lossOneIn: 0, repeatOneIn: 20 } as const;
const calm = {
  profile,
  clientTimeoutUs: 2_000_000,
  thinkUs: 500_000,
  recoveryUs: 1_000_000,
  clients: 4,
  operations: 4,
};

test('in simulation, one traitor breaks agreement among three nodes but not among four', () => {
  const lie = ({ said, ...frame }, to) => ({ ...frame, said: said.map(() => (to === 'n1' ? 0 : 1)) });
  const run = (nodes, traitor, seed) => {
    const optionsOf = (id) => ({ input: nodes.indexOf(id) % 2, roundMs: 100 });
    const system = worldOf(toProtocol(phaseKing({ traitors: 1 })), { nodes, optionsOf, traitor, lie });
    return simulate(system as never, { ...calm, seed });
  };
  let split = 0;
  for (let seed = 1; seed <= 10; seed++) {
    const four = run(NODES, 'n4', seed);
    expect([seed, four.violation]).toEqual([seed, null]);
    expect(four.sometimes['a loyal node decides']).toBe(3);
    if (run(NODES.slice(0, 3), 'n3', seed).violation !== null) split++;
  }
  expect(split).toBeGreaterThan(0);
});

test('over a transport four nodes obey their commander', async () => {
  const network = memoryNetwork();
  const clock = new ManualClock();
  const protocol = toProtocol(oralMessages({ traitors: 1 }));
  const drivers = await Promise.all(
    NODES.map((id) =>
      Driver.start({
        ...{ protocol, id, clock, transport: network.join(id) },
        options: { agreement: 'hill', nodes: NODES, input: id === 'n1' ? 'attack' : 'retreat', roundMs: 100 },
      }),
    ),
  );
  const decided = drivers.map((driver) => driver.ask((ref) => ({ type: 'begin', ref })));
  const settled = Promise.all(decided);
  let isSettled = false;
  void settled.then(() => (isSettled = true));
  while (!isSettled) {
    await new Promise((resolve) => setImmediate(resolve));
    clock.advance(10);
  }
  expect(await settled).toEqual(NODES.map(() => ({ outcome: 'decided', value: 'attack' })));
  for (const driver of drivers) await driver.close();
});

test('a signed order cannot be replayed in another agreement', () => {
  const protocol = toProtocol(signedMessages({ traitors: 1 }), { keys });
  const nodes = NODES.slice(0, 3);
  const coreOf = (id, agreement, input) =>
    protocol.recover({ agreement, nodes, input, roundMs: 10 }, { id, boot: 1 } as never, [], 0).core;
  const decisionAfter = (agreement) => {
    const [sent] = coreOf('n1', agreement, 'attack').step({ type: 'begin', ref: 1 }, 0);
    const core = coreOf('n2', 'today', 'retreat');
    core.step(
      { type: 'receive', from: 'n1', message: { ...(sent as never as { message }).message, agreement: 'today' } },
      0,
    );
    core.step({ type: 'timeout' }, 10);
    return core.step({ type: 'timeout' }, 20);
  };
  expect(decisionAfter('today')).toEqual([{ type: 'event', event: { type: 'decided', value: 'attack' } }]);
  expect(decisionAfter('yesterday')).toEqual([{ type: 'event', event: { type: 'decided', value: 'retreat' } }]);
});

/**
 * Returns n3's decision in SM(2) if n2 sends this in the last round, with the signatures that the two traitors can
 * create.
 */
const decisionAfter = (signers) => {
  const protocol = toProtocol(signedMessages({ traitors: 2 }), { keys });
  const options = { agreement: 'a', nodes: NODES, input: 'retreat', roundMs: 10 } as const;
  const { core } = protocol.recover(options, { id: 'n3', boot: 1 } as never, [], 0);
  const signatures = signers.map((by, i) =>
    keys.sign(NODES[by], JSON.stringify(['a', ['"attack"', ...signers.slice(0, i)].join(':')])),
  );
  const message = { agreement: 'a', round: 3, said: [{ order: 'attack' as const, signers }], signatures };
  const bytes = protocol.encodeMessage(message);
  core.step({ type: 'receive', from: 'n2', message: protocol.decodeMessage(bytes) }, 0);
  for (const now of [10, 20]) core.step({ type: 'timeout' }, now);
  return core.step({ type: 'timeout' }, 30);
};

test('two traitors cannot produce three signatures by writing a number as a string', () => {
  expect(decisionAfter([0, 3, 1])).toEqual([{ type: 'event', event: { type: 'decided', value: 'attack' } }]);
  expect(decisionAfter([0, '0', 1])).toEqual([{ type: 'event', event: { type: 'decided', value: 'retreat' } }]);
});

const DEEP = JSON.parse('['.repeat(3500) + ']'.repeat(3500));

test.each([
  ['oral', oralMessages({ traitors: 1 })],
  ['signed', signedMessages({ traitors: 1 })],
])('no %s message from a traitor crashes a node, even one that cannot be converted to a string', (_name, rounds) => {
  const odd = [null, 'x', [], {}, { toString: 1 }, DEEP];
  const messages = odd.flatMap((part) => [
    part,
    { order: part, signers: [0], path: [0] },
    { order: 'attack', signers: part, path: part },
    { order: 'attack', signers: [part], path: [part] },
  ]);
  const protocol = toProtocol(rounds as never, { keys });
  const options = { agreement: 'a', nodes: NODES, input: 'retreat', roundMs: 10 } as const;
  for (const said of messages) {
    const { core } = protocol.recover(options as never, { id: 'n2', boot: 1 } as never, [], 0);
    const message = { agreement: 'a', round: 1, said: [said], signatures: [''] };
    core.step({ type: 'receive', from: 'n1', message } as never, 0);
    core.step({ type: 'timeout' }, 10);
    expect(core.step({ type: 'timeout' }, 20)).toEqual([
      { type: 'event', event: { type: 'decided', value: 'retreat' } },
    ]);
  }
});

test('a number written as a string is not a second signer in a custom protocol', () => {
  const twoSigners = {
    rounds: 1,
    begin: () => 0,
    say: () => [],
    hear: (_state, _round, heard) => (new Set(heard.flat().flatMap(({ by }) => by)).size > 1 ? 1 : 0),
    decide: (state) => state,
    signatures: ({ by }) => by.map((signer) => ({ by: signer, text: 'yes' })),
  };
  const decided = (by) => {
    const options = { agreement: 'a', nodes: NODES, input: 0, roundMs: 10 };
    const { core } = toProtocol(twoSigners as never, { keys }).recover(options, { id: 'n3', boot: 1 } as never, [], 0);
    const signatures = by.map((signer) => keys.sign(NODES[signer], JSON.stringify(['a', 'yes'])));
    core.step({ type: 'receive', from: 'n1', message: { agreement: 'a', round: 1, said: [{ by }], signatures } }, 0);
    return core.step({ type: 'timeout' }, 10);
  };
  expect(decided([0, 1])).toEqual([{ type: 'event', event: { type: 'decided', value: 1 } }]);
  expect(decided([0, '0'])).toEqual([{ type: 'event', event: { type: 'decided', value: 0 } }]);
});

test('a chain of a hundred thousand signers costs no more than its bytes', () => {
  const protocol = signedMessages({ traitors: 2 });
  const signers = Array.from({ length: 100_000 }, () => 0);
  expect(protocol.signatures({ order: 'attack', signers })).toEqual([]);
});

test('early messages are buffered, and late ones are reported', () => {
  const protocol = toProtocol(oralMessages({ traitors: 1 }));
  const options = { agreement: 'a', nodes: NODES, input: 'retreat', roundMs: 10 } as const;
  const { core } = protocol.recover(options, { id: 'n2', boot: 1 } as never, [], 0);
  const hear = (from, round, path, now) => {
    const message = { agreement: 'a', round, said: [{ path, order: 'attack' as const }], signatures: [] };
    return core.step({ type: 'receive', from, message }, now);
  };
  hear('n3', 2, [0, 2], 0);
  hear('n4', 2, [0, 3], 0);
  core.step({ type: 'timeout' }, 10);
  expect(hear('n1', 1, [0], 11)).toEqual([{ type: 'event', event: { type: 'late', from: 'n1', round: 1 } }]);
  expect(core.step({ type: 'timeout' }, 20)).toEqual([{ type: 'event', event: { type: 'decided', value: 'attack' } }]);
});

test('a restarted node no longer participates', () => {
  const protocol = toProtocol(phaseKing({ traitors: 1 }));
  const options = { agreement: 'a', nodes: NODES, input: 1, roundMs: 10 } as const;
  const { core } = protocol.recover(options, { id: 'n1', boot: 2 } as never, [], 0);
  const answer = { outcome: 'restarted' };
  expect(core.step({ type: 'begin', ref: 1 }, 0)).toEqual([{ type: 'answer', ref: 1, answer }]);
  expect(core.deadline()).toBeNull();
});

test('missing keys and invalid options are rejected by name', () => {
  expect(() => toProtocol(signedMessages({ traitors: 1 }))).toThrow(/^keys must be an object with sign and verify/);
  const protocol = toProtocol(phaseKing({ traitors: 1 }));
  const good = { agreement: 'a', nodes: NODES, input: 1, roundMs: 10 };
  for (const [option, value] of Object.entries({ agreement: '', nodes: ['n1', 'n1'], input: 2, roundMs: 0 }))
    expect(() =>
      protocol.recover({ ...good, [option]: value } as never, { id: 'n1', boot: 1 } as never, [], 0),
    ).toThrow(expect.objectContaining({ code: 'bad-option', message: expect.stringContaining(option) }));
});
