/** Tests frame authentication (`guard`) and undecodable frames. */
import { describe, expect, test } from 'vitest';
import { NO_FAULTS, named, replay, runOf, simulate, Tracer, type WorldGuard } from '../src/index.ts';
import { ELECT_N1, pings, play, randomPings, world } from './pings.ts';

/** A signature is the last byte of the signer's name. Signatures from nodes that are not in `known` are rejected. */
const signing =
  (known: readonly string[]) =>
  (id: string): WorldGuard => ({
    seal: (_to, bytes) => Uint8Array.of(...bytes, id.charCodeAt(1)),
    open: (from, frame) => (known.includes(from) && frame.at(-1) === from.charCodeAt(1) ? frame.subarray(0, -1) : null),
  });

const ALL = ['n1', 'n2', 'n3'];

describe('a frame authenticator', () => {
  test('seals outgoing frames and opens incoming ones, which remain readable in fingerprints', () => {
    const signed = { ...pings, guard: signing(ALL) };
    const plain = play(world({}, pings), ...ELECT_N1.slice(0, 2));
    const on = play(world({}, signed), ...ELECT_N1.slice(0, 2));
    const bytesOf = ({ network }: typeof on) => network.inOrder().map(({ bytes }) => bytes.length);
    expect(bytesOf(on)).toEqual(bytesOf(plain).map((length) => length + 1));
    expect(on.fingerprint()).toBe(plain.fingerprint());

    const tracer = new Tracer(on, { message: ({ type }) => type });
    play(on, ...ELECT_N1.slice(2));
    tracer.perform(named({ type: 'drop', frame: on.network.inOrder()[0]!.id }));
    expect(tracer.events.at(-1)).toMatchObject({ type: 'lost', text: expect.stringMatching(/^[a-z]+$/i) });
  });

  test('drops and counts a frame that fails authentication', () => {
    const on = play(world({}, { ...pings, guard: signing(['n2', 'n3']) }), ...ELECT_N1.slice(0, 2));
    const before = on.nodes.get('n2')!.fingerprint(on.now);
    play(on, 'say n1>n2');
    expect(on.nodes.get('n2')!.fingerprint(on.now)).toBe(before);
    expect(on.sometimes()['a frame is refused']).toBe(1);
    expect(on.violation()).toBeNull();
  });

  test('applies in simulations and replays, and rejects corrupted frames', { tags: 'extended' }, () => {
    const system = { ...randomPings, guard: signing(ALL) };
    const result = simulate(system, {
      seed: 3,
      operations: 300,
      record: true,
      profile: { ...NO_FAULTS, garbleOneIn: 20 },
    });
    expect(result).toMatchObject({ violation: null, end: 'peace' });
    expect(result.faults['frames garbled']).toBeGreaterThan(0);
    expect(replay(system, runOf(system, result), { strict: true }).world.sometimes()).toEqual(result.sometimes);
  });
});

test('an undecodable frame fails its receiver only if the system has no tamper hook', () => {
  const nonsense = Uint8Array.of(255, 255, 255);
  const lying = { ...pings, tamper: (_from: string, said: { to: string }) => [{ ...said, bytes: nonsense }] as never };
  const on = play(world({}, lying), ...ELECT_N1.slice(0, 2), 'say n1>n2');
  expect([on.violation(), on.sometimes()['a frame is refused']]).toEqual([null, 1]);

  const honest = { ...pings, protocol: { ...pings.protocol, encodeMessage: () => nonsense } };
  const failed = play(world({}, honest), ...ELECT_N1.slice(0, 2), 'say n1>n2');
  expect(failed.violation()?.invariant).toBe('no node fails of itself');
});

test('clients send requests only to nodes that accept them', { tags: 'extended' }, () => {
  const { workload } = randomPings;
  const system = { ...randomPings, workload: { ...workload!, acceptsClients: (id: string) => id !== 'n2' } };
  const result = simulate(system, { seed: 1, operations: 200, record: true, profile: NO_FAULTS });
  const asked = new Set(result.actions.flatMap(({ action }) => (action.type === 'ask' ? [action.node] : [])));
  expect([...asked].sort()).toEqual(['n1', 'n3']);
  expect(world({}, system).tryPerform(named({ type: 'ask', node: 'n2', client: 1, op: null }))).toBe(false);
});

test('no request is enabled for a node that does not accept clients', () => {
  const system = {
    ...randomPings,
    workload: { ...randomPings.workload!, acceptsClients: (id: string) => id !== 'n2' },
  };
  const asks = ['n1', 'n2'].map((node) => ({ node, client: 1, op: null }));
  const offered = world({ budget: { asks } }, system).enabled();
  expect(offered.flatMap((action) => (action.type === 'ask' ? [action.node] : []))).toEqual(['n1']);
});
