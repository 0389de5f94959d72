import { simulate } from '@dsys/sim';
import { expect, test } from 'vitest';
import { benOr, binaryAgreement, reliableBroadcast } from '../src/index.ts';
import { dealt } from './agreement-runner.ts';
import { named } from './random-network.ts';
import { worldOf } from './simulations.ts';

const nodes = named(4);
const hands = dealt(4, 1);
const bitOf = (id) => nodes.indexOf(id) % 2;

test.each([
  ['reliable broadcast', reliableBroadcast({ traitors: 1 }), () => ({ input: 'x' })],
  [
    'binary agreement',
    binaryAgreement({ traitors: 1 }),
    (id) => ({ input: bitOf(id), coins: hands[nodes.indexOf(id)] }),
  ],
  ['Ben-Or', benOr({ faults: 1, kind: 'fail-stop' }), (id) => ({ input: bitOf(id), seed: 3 })],
])('%s terminates under message loss, partitions and pauses', (_name, protocol, own) => {
  const system = worldOf(protocol, { nodes, optionsOf: (id) => ({ ...own(id), resendMs: 20 }) });
  const options = {
    scaleUs: 20_000,
    tolerated: { crash: false },
    clients: 4,
    operations: 4,
    recoveryUs: 2_000_000,
    thinkUs: 1_000_000,
  };
  for (let seed = 1; seed <= 6; seed++) {
    const { violation, sometimes } = simulate(system as never, { ...options, seed });
    expect([seed, violation, sometimes['a loyal node decides']]).toEqual([seed, null, 4]);
  }
});

test('a late node learns the decision from stopped nodes, and then all traffic ends', () => {
  const protocol = reliableBroadcast({ traitors: 1 });
  const cores = new Map(
    nodes.map((id) => [
      id,
      protocol.recover({ agreement: 'a', nodes, input: 'x' }, { id, boot: 1 } as never, [], 0).core,
    ]),
  );
  const frames = [];
  const perform = (from, outputs) => {
    for (const output of outputs) if (output.type === 'send') frames.push({ from, ...output });
  };
  const deliverTo = (able) => {
    for (let frame = frames.shift(); frame !== undefined; frame = frames.shift())
      if (able.includes(frame.to)) perform(frame.to, cores.get(frame.to).step({ ...frame, type: 'receive' }, 0));
  };
  perform('n1', cores.get('n1').step({ type: 'begin', ref: 1 }, 0));
  deliverTo(['n1', 'n2', 'n3']);
  expect(nodes.slice(0, 3).map((id) => cores.get(id).deadline())).toEqual([null, null, null]);

  perform('n4', cores.get('n4').step({ type: 'begin', ref: 1 }, 5000));
  deliverTo(nodes);
  expect(cores.get('n4').deadline()).toBe(6000);
  perform('n4', cores.get('n4').step({ type: 'timeout' }, 6000));
  deliverTo(nodes);
  expect(cores.get('n4').deadline()).toBeNull();
  expect(cores.get('n4').step({ type: 'begin', ref: 2 }, 7000)).toEqual([
    { type: 'answer', ref: 2, answer: { outcome: 'decided', value: 'x' } },
  ]);
});

test.each([
  ['reliable broadcast', reliableBroadcast({ traitors: 0 }), {}],
  ['binary agreement', binaryAgreement({ traitors: 0 }), { coins: dealt(1, 0)[0] }],
  ['Ben-Or', benOr({ faults: 0 }), { seed: 3 }],
])('%s terminates immediately with a single node', (_name, protocol, own) => {
  const options = { agreement: 'a', nodes: ['n1'], input: 1, ...own };
  const { core } = protocol.recover(options as never, { id: 'n1', boot: 1 } as never, [], 0);
  const outputs = core.step({ type: 'begin', ref: 1 }, 0);
  expect(outputs).toContainEqual({ type: 'answer', ref: 1, answer: { outcome: 'decided', value: 1 } });
  expect(core.deadline()).toBeNull();
});
