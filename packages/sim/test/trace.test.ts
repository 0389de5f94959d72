import { describe, expect, test } from 'vitest';
import type { PingWords } from '../../../examples/advanced/ping-counter/protocol.ts';
import { show } from '../../../examples/advanced/ping-counter/system.ts';
import {
  parseAction,
  type Run,
  runOf,
  type SimAction,
  shiviz,
  simulate,
  type TraceEvent,
  Tracer,
  traceOf,
  transcript,
  transcriptOf,
  World,
} from '../src/index.ts';
import { ELECT_N1, pings, play, randomPings } from './pings.ts';

/** Elects n1, counts one ping, and then performs every kind of external action. */
function traced(): Tracer<PingWords> {
  const tracer = new Tracer(new World(pings), show);
  tracer.world.boot();
  const then = (...names: string[]) =>
    play({ network: tracer.world.network, perform: (a) => tracer.perform(a) }, ...names);
  then(
    ...ELECT_N1,
    'ask n1 5 null',
    'flushed n1',
    'say n1>n2',
    'say n1>n2',
    'flushed n2',
    'say n2>n1',
    'applied n1',
    'crash n1 0',
  );
  then('restart n1', 'cut n1>n2', 'pause n3', 'resume n3', 'jump n3 40', 'full n2', 'roomy n2', 'heal n1>n2');
  const lost = tracer.world.network.inOrder()[0]!;
  tracer.perform(parseAction(`drop ${lost.id}`));
  return tracer;
}

describe('a transcript', () => {
  test('shows a scripted election and injected faults with one line per event', async () => {
    await expect(transcript(traced().events)).toMatchFileSnapshot('golden/by-hand.txt');
  });

  test('includes vector clocks on request', async () => {
    const text = transcript(traced().events, { clocks: true, textWidth: 24 });
    await expect(text).toMatchFileSnapshot('golden/by-hand-clocks.txt');
  });

  test('truncates long text and never breaks a line', () => {
    const event: TraceEvent = {
      at: 1,
      node: 'n1',
      type: 'x',
      peers: [],
      text: 'a\nb'.repeat(30),
      state: null,
      clock: null,
    };
    expect(transcript([event], { textWidth: 10 })).toBe('      0.001  n1  x            a ba ba b…\n');
  });

  test('ends with the violation', () => {
    const options = { fused: true, clocks: {} };
    const broken = { ...pings, monitors: [{ name: 'nobody asks', init: 0, observe: refuseAsks }] };
    const run: Pick<Run, 'options' | 'actions'> = {
      options,
      actions: [
        [5, 'ask n1 0 null'],
        [9, 'crash n1 0'],
      ],
    };
    const lines = transcriptOf(broken, run).trimEnd().split('\n');
    expect(lines.at(-1)).toMatch(/^ {6}0\.005 {2}n1 {2}broken .*nobody asks: somebody did$/);
  });
});

function refuseAsks(state: number, event: { readonly type: string }, report: { broken(detail: string): void }): number {
  if (event.type === 'asked') report.broken('somebody did');
  return state;
}

describe('a trace', () => {
  const result = simulate(randomPings, {
    seed: 4,
    operations: 30,
    maxUs: 4_000_000,
    recoveryUs: 500_000,
    record: true,
  });
  const events = traceOf(randomPings, result, show);

  test('contains every delivery, and is the same for a result and its saved run', () => {
    expect(events.filter(({ type }) => type === 'receive')).toHaveLength(result.deliveries);
    const saved = JSON.parse(JSON.stringify(runOf(randomPings, result))) as Run;
    expect(traceOf(randomPings, saved, show)).toEqual(events);
    expect(JSON.parse(JSON.stringify(events))).toEqual(events);
  });

  test('contains response values, and states only when they change', () => {
    const counted = events.filter(({ type, text }) => type === 'answer' && text.startsWith('ping ok '));
    expect(counted).toHaveLength(result.acknowledged);
    const last = new Map<string, string>();
    for (const { node, state } of events) {
      if (state === null) continue;
      expect(state).not.toBe(last.get(node));
      last.set(node, state);
    }
    expect([...last.keys()].sort()).toEqual(['n1', 'n2', 'n3']);
  });

  test('has vector clocks that match causal order exactly', () => {
    const run = runOf(randomPings, result);
    const known = withCauses(run.actions.slice(0, 300), run.options.clocks);
    expect(known.events).toEqual(events.slice(0, known.events.length));
    let pairs = 0;
    for (const [i, { clock: a }] of known.events.entries())
      for (const [j, { clock: b }] of known.events.entries()) {
        if (a === null || b === null) continue;
        if (isBefore(a, b) !== known.causes[j]!.has(i))
          expect.fail(`event ${i} ${known.causes[j]!.has(i) ? 'came' : 'did not come'} before event ${j}`);
        pairs++;
      }
    expect(pairs).toBeGreaterThan(100_000);
  });

  test('matches the ShiViz parsing expression', () => {
    const text = shiviz(events);
    const taken = [...text.matchAll(/(\S*) (\{.*\})\n(.*)\n/g)];
    expect(taken).toHaveLength(events.filter(({ clock }) => clock !== null).length);
    for (const [, host, clock] of taken.slice(0, 50))
      expect((JSON.parse(clock!) as Record<string, number>)[host!]).toBeGreaterThan(0);
  });
});

/** Computes each event's causal predecessors independently, from the frames in flight. */
function withCauses(
  actions: Run['actions'],
  clocks: Run['options']['clocks'],
): { events: TraceEvent[]; causes: Set<number>[] } {
  const world = new World(randomPings);
  const { events, ...tracer } = bound(new Tracer(world, show));
  for (const [id, clock] of Object.entries(clocks)) Object.assign(world.nodes.get(id)!, clock);
  world.boot();
  const sentBy = new Map<string, number>();
  const receivedFrom = new Map<number, number>();
  for (const [at, id] of actions) {
    if (at > world.now) world.advance(at);
    const action = parseAction(id);
    const before = new Set(world.network.inOrder().map((frame) => frame.id));
    const first = events.length;
    tracer.perform(action);
    const isNew = (type: string) => events.findIndex((event, i) => i >= first && event.type === type);
    if ('frame' in action && isNew('receive') !== -1) receivedFrom.set(isNew('receive'), sentBy.get(action.frame)!);
    for (const frame of world.network.inOrder()) {
      if (before.has(frame.id)) continue;
      const text = show.message!(randomPings.protocol.decodeMessage(frame.bytes));
      const sending = (event: TraceEvent, i: number) =>
        i >= first && event.type === 'send' && event.text === text && event.peers.includes(frame.to);
      sentBy.set(frame.id, events.findIndex(sending));
    }
  }
  const causes: Set<number>[] = [];
  const last = new Map<string, number>();
  for (const [i, { node, clock }] of events.entries()) {
    const direct = clock === null ? [] : [last.get(node), receivedFrom.get(i)];
    causes.push(new Set(direct.flatMap((j) => (j === undefined ? [] : [j, ...causes[j]!]))));
    if (clock !== null) last.set(node, i);
  }
  return { events, causes };
}

const bound = (tracer: Tracer<PingWords>) => ({
  events: tracer.events,
  perform: (action: SimAction) => tracer.perform(action),
});

type Clock = Readonly<Record<string, number>>;

const isBefore = (a: Clock, b: Clock): boolean => isNowhereHigher(a, b) && !isNowhereHigher(b, a);

const isNowhereHigher = (a: Clock, b: Clock): boolean =>
  Object.entries(a).every(([node, count]) => count <= (b[node] ?? 0));

test('a World that already has a watcher cannot be traced', () => {
  const world = new World(pings);
  new Tracer(world);
  expect(() => new Tracer(world)).toThrow(/^world must be a World without a watcher/);
});

test('an action that is not enabled is rejected and leaves no event', () => {
  const tracer = new Tracer(new World(pings).boot());
  expect(() => tracer.perform(parseAction('restart n1'))).toThrow(
    /^action must be currently enabled, got "restart n1"/,
  );
  expect(tracer.tryPerform(parseAction('flushed n1'))).toBe(false);
  expect(tracer.events).toEqual([]);
});

test('a malformed action is reported with its index', () => {
  const options = { fused: false, clocks: {} };
  expect(() =>
    traceOf(pings, {
      options,
      actions: [
        [0, 'timeout n1'],
        [1, 'explode n1'],
      ],
    }),
  ).toThrow(/^actions\[1\] must be/);
});
