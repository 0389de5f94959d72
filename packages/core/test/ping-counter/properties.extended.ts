/** The ping counter passes the conformance tests, and each test detects protocols with typical bugs. */
import { describe, expect, test } from 'vitest';
import { PingCounter } from '../../../../examples/advanced/ping-counter/core.ts';
import {
  type PingMessage,
  type PingOptions,
  type PingWords,
  pingCounter,
} from '../../../../examples/advanced/ping-counter/protocol.ts';
import type { Output, Protocol } from '../../src/index.ts';
import {
  type Interception,
  intercept,
  ProtocolLawBroken,
  type ProtocolUnderTest,
  protocolCases,
} from '../../src/testing/index.ts';
import { type KeeperTypes, keeper } from '../driver/keeper.ts';

const subject: ProtocolUnderTest<PingWords> = {
  protocol: pingCounter,
  options: (nodes) => ({ nodes, timeoutMs: 30, spreadMs: 20, seed: 1 }),
};

describe('the ping counter satisfies the property', () => {
  for (const { name, run } of protocolCases(subject)) test(name, run);
  for (const { name, run } of protocolCases({ ...subject, nodeCount: 1 }, { seeds: 1 })) test(`${name} (alone)`, run);
});

/** The ping counter with intercepted methods. */
const bent = (by: Interception<PingWords, PingCounter>): Partial<ProtocolUnderTest<PingWords>> => ({
  protocol: intercept(pingCounter, by),
});
const speaking = (protocol: Partial<Protocol<PingWords>>) => ({ protocol: { ...pingCounter, ...protocol } });

let drawn = 0;
const given: Output<PingWords>[] = [];
/** Property → bug → the buggy protocol. */
const BROKEN: Record<string, Record<string, Partial<ProtocolUnderTest<PingWords>>>> = {
  'the executor accepts all outputs, and the core never throws': {
    'numbers its persists from 0': bent({
      step: (core, input, now) =>
        core.step(input, now).map((output) => (output.type === 'persist' ? { ...output, id: output.id - 1 } : output)),
    }),
    'throws at a message it does not know': bent({
      step(core, input, now) {
        if (input.type === 'receive' && input.message.type === 'pong') throw new Error('unexpected');
        return core.step(input, now);
      },
    }),
  },
  'the same state and input give the same outputs and the same next state': {
    'counts in a module-level variable': bent({
      step(core, input, now) {
        const outputs = core.step(input, now);
        return ++drawn % 7 === 0 ? outputs.slice(1) : outputs;
      },
    }),
  },
  'a clone is independent of its original': {
    'shares its generator with its clones': bent({ clone: (core) => new PingCounter({ ...core.state }) }),
    'is its own clone': bent({ clone: (core) => core }),
  },
  'a core never modifies its inputs or earlier outputs': {
    'modifies its input message': bent({
      step(core, input, now) {
        if (input.type === 'receive') (input.message as { count: number }).count++;
        return core.step(input, now);
      },
    }),
    'modifies its input bytes': bent({
      step(core, input, now) {
        if (input.type === 'propose') input.commands[0]!.bytes.fill(0);
        return core.step(input, now);
      },
    }),
    'reuses an output object': bent({
      step(core, input, now) {
        for (const output of given.splice(0)) if (output.type === 'send') (output as { to: unknown }).to = [];
        const outputs = core.step(input, now);
        given.push(...outputs);
        return outputs;
      },
    }),
  },
  'a fingerprint is deterministic and renames node IDs on request': {
    'ignores the renaming': bent({ fingerprint: (core, now) => core.fingerprint(now) }),
    'has a changing value in its fingerprint': bent({
      fingerprint: (core, now, rename) => `${core.fingerprint(now, rename)} ${drawn++}`,
    }),
  },
  'a core uses no clock, timer or outside randomness': {
    'reads the clock': bent({ step: (core, input, now) => core.step(input, now + Math.min(0, Date.now())) }),
    'creates a Date': bent({ step: (core, input, now) => (`${new Date()}` !== '' ? core.step(input, now) : []) }),
    'calls Math.random': bent({ step: (core, input, now) => (Math.random() < 2 ? core.step(input, now) : []) }),
    'sets a timer when it recovers': speaking({
      recover(...recovering) {
        clearTimeout(setTimeout(() => undefined, 0));
        return pingCounter.recover(...recovering);
      },
    }),
  },
  'a timeout advances the deadline': {
    'never advances its deadline': bent({ deadline: ({ state }) => state.wakeAt - 100 }),
  },
  'only pending refs get a response, at most once each': {
    'responds twice': bent({
      step: (core, input, now) => {
        const outputs = core.step(input, now);
        return [...outputs, ...outputs.filter(({ type }) => type === 'answer')];
      },
    }),
    'responds to unknown refs': bent({
      step: (core, input, now) => [
        ...core.step(input, now),
        ...(input.type === 'timeout' ? [{ type: 'answer', ref: 0, answer: { outcome: 'unknown' } } as const] : []),
      ],
    }),
  },
  'every node applies the same entry at an index, despite crashes': {
    'ignores the counts in the votes that it receives': bent({
      step(core, input, now) {
        if (input.type !== 'receive' || input.message.type !== 'vote') return core.step(input, now);
        return core.step({ ...input, message: { ...input.message, count: 0 } }, now);
      },
    }),
    'sends its vote in the step that persists it': bent({
      step(core, input, now) {
        const outputs = core.step(input, now);
        const asked = outputs.find((output) => output.type === 'persist');
        if (asked === undefined) return outputs;
        return [...outputs, ...core.step({ type: 'persisted', id: asked.id, position: 0 }, now)];
      },
    }),
  },
  'recover builds equal cores from records with equal `fingerprintRecords`': {
    'recovers state that its record fingerprint omits': speaking({ fingerprintRecords: () => 'something' }),
    'recovers differently each time': speaking({
      recover(options: PingOptions, ...more) {
        return pingCounter.recover({ ...options, timeoutMs: 30 + (drawn++ % 5) }, ...more);
      },
    }),
  },
  'a compacted log recovers to the same state as the full log': {
    'has cumulative records, but keeps only the last one on compaction': speaking({
      fingerprintRecords: (records) => `${records.length}`,
    }),
  },
  'messages survive encoding, and malformed input is rejected': {
    'accepts messages with trailing bytes': speaking({
      decodeMessage: (bytes) => pingCounter.decodeMessage(bytes.subarray(0, 4)),
    }),
    'loses the count in encoding': speaking({
      encodeMessage: (message) => pingCounter.encodeMessage({ ...message, count: 0 }),
    }),
    'throws another error type for malformed bytes': speaking({
      decodeMessage(bytes): PingMessage {
        try {
          return pingCounter.decodeMessage(bytes);
        } catch {
          throw new RangeError('bad');
        }
      },
    }),
  },
  'a run is reproducible and independent of its start time': {
    'depends on absolute time': bent({
      step: (core, input, now) =>
        now % 2 === 0 && input.type === 'timeout'
          ? [...core.step(input, now), ...core.step(input, now + 1)]
          : core.step(input, now),
    }),
  },
  'options are plain data': {
    'has a function among its options': {
      options: (nodes) => ({ nodes, timeoutMs: 30, spreadMs: 20, seed: 1, onElected: () => undefined }),
    },
  },
  'without faults, a proposed command is applied': {
    'never elects a leader': bent({
      step: (core, input, now) =>
        core.step(input, now).filter((output) => output.type !== 'send' || output.message.type !== 'vote'),
    }),
  },
};

describe('conformance tests', () => {
  const laws = protocolCases(subject).map(({ name }) => name);
  test('each has a protocol that fails it', () => expect(Object.keys(BROKEN).sort()).toEqual(laws.sort()));

  for (const [law, protocols] of Object.entries(BROKEN))
    describe(`"${law}" detects a protocol that`, () => {
      test.each(Object.entries(protocols))('%s', (_how, broken) => {
        const { run } = protocolCases(
          { ...subject, ...broken },
          { seeds: law.startsWith('every node applies') ? 100 : 10 },
        ).find(({ name }) => name === law)!;
        expect(run).toThrow(ProtocolLawBroken);
      });
    });
});

describe('a log that takes snapshots', () => {
  const keeping = (fault: KeeperTypes['options']['fault']): ProtocolUnderTest<KeeperTypes> => ({
    protocol: keeper,
    options: () => ({ fault }),
    nodeCount: 1,
  });
  const caseOf = (law: string, fault: KeeperTypes['options']['fault']) =>
    protocolCases(keeping(fault)).find(({ name }) => name.startsWith(law))!;

  for (const { name, run } of protocolCases(keeping('none'))) test(`satisfies the property: ${name}`, run);

  test('fails if it removes the old snapshot before the record that names the new one is durable', () => {
    expect(caseOf('the executor accepts', 'removes too soon').run).toThrow('there is no such snapshot');
  });
  test('fails if it compacts entries that the snapshot does not contain', () => {
    expect(caseOf('a compacted log', 'frees too much').run).toThrow(ProtocolLawBroken);
  });
});

test('a failure reports the property, the violation and how to replay it', () => {
  const [first] = protocolCases(
    { ...subject, ...BROKEN['options are plain data']!['has a function among its options'] },
    { seed: 7 },
  ).filter(({ name }) => name === 'options are plain data');
  expect(first!.run).toThrow(
    'options are plain data: broken\n  what    options.onElected is a function\n  seed    7\n  replay  protocolCases(subject, { seed: 7, seeds: 1 })',
  );
});

test('invalid options are rejected', () => {
  expect(() => protocolCases({ ...subject, nodeCount: 8 })).toThrow('nodeCount must be an integer 1..7');
  expect(() => protocolCases(subject, { seeds: 0 })).toThrow('seeds must be an integer from 1');
});

test('an invalid seed is rejected, because it would run nothing and pass', () => {
  for (const seed of [Number.NaN, -1, 1.5, 2 ** 53 - 1])
    expect(() => protocolCases(subject, { seed })).toThrow('seed must be an integer 0..');
});
