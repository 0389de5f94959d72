import { describe, expect, test } from 'vitest';
import { CodecLawBroken, type CodecUnderTest, checkCodec, codecLaws } from '../src/testing/index.ts';
import { careless, FAULTS, LAW, looseFlag, sound } from './broken-codecs.ts';
import { messages, stored } from './good-codecs.ts';
import { decodeMessage, type Message } from './messages.ts';
import { hex } from './support.ts';

describe('a correct codec satisfies every property', () => {
  for (const law of codecLaws(messages)) test(`messages: ${law.name}`, () => void law.check());
  for (const law of codecLaws(stored)) test(`stored: ${law.name}`, () => void law.check());

  test('the run is not vacuous: some mutated inputs are rejected and some are accepted', { tags: 'extended' }, () => {
    const tally = checkCodec(messages, { runs: 100 });
    expect(tally.cases).toBeGreaterThan(10_000);
    expect(tally.refused).toBeGreaterThan(3000);
    expect(tally.accepted).toBeGreaterThan(3000);
    expect(tally.allocated).toBeLessThan(2 ** 20);
    for (const law of codecLaws(messages, { runs: 100 })) expect(law.check().cases, law.name).toBeGreaterThan(0);
  });

  test('the payload inside a checksum is fuzzed too', () => {
    const { inside: _, ...blind } = stored;
    const without = checkCodec(blind, { runs: 100 });
    expect(without.accepted).toBe(0);
    const within = checkCodec(stored, { runs: 100 });
    expect(within.accepted).toBeGreaterThan(0);
    expect(within.cases).toBeGreaterThan(without.cases + 500);
  });

  test('an open-ended codec passes only with openEnded', () => {
    const tail: CodecUnderTest<Uint8Array> = {
      encode: (value) => value.slice(),
      decode: (bytes) => bytes.slice(),
      samples: [hex('01 02 03')],
    };
    expect(() => checkCodec(tail)).toThrow('truncated input is rejected: broken');
    checkCodec({ ...tail, openEnded: true });
  });
});

describe('each injected bug violates the expected property', () => {
  test('the codec without bugs passes', () => {
    checkCodec(sound);
    checkCodec(careless(() => 0));
  });

  for (const [fault, codec, law] of FAULTS)
    test(`${fault}: ${law}`, () => {
      const broken = codecLaws(codec, { runs: 2000 }).filter((each) => {
        try {
          each.check();
          return false;
        } catch (error) {
          expect(error).toBeInstanceOf(CodecLawBroken);
          return true;
        }
      });
      expect(broken.map((each) => each.name)).toContain(law);
    });
});

describe('a failure', () => {
  const lossy = { ...sound, decode: looseFlag };

  function failure(work: () => unknown): CodecLawBroken {
    try {
      work();
    } catch (error) {
      if (error instanceof CodecLawBroken) return error;
    }
    throw new Error('no law was broken');
  }

  test('reports the property, case, bytes, seed and a call that reproduces it', () => {
    const error = failure(() => checkCodec(lossy, { seed: 7, runs: 10 }));
    expect(error).toMatchObject({
      code: 'codec-law-broken',
      law: LAW.flip,
      case: 'flip/0/0.1',
      seed: 7,
      bytes: hex('02 00 00 00'),
    });
    expect(error.message.split('\n')).toEqual([
      'input with a flipped bit is rejected or decodes to another value: broken',
      '  what    decode accepted non-canonical input; the value encodes to 00 00 00 00',
      '  case    flip/0/0.1',
      '  bytes   02 00 00 00',
      '  seed    7',
      '  replay  checkCodec(codec, {"seed":7,"runs":10,"sampleCount":25,"only":"flip/0/0.1"})',
    ]);
  });

  test('reports the thrown error if it is not a DecodeError', () => {
    const decode = (bytes: Uint8Array): Message => {
      if (bytes.length < 2) throw new TypeError('Cannot read properties of undefined');
      return decodeMessage(bytes);
    };
    expect(failure(() => checkCodec({ ...messages, decode })).message).toContain(
      'decode threw TypeError: Cannot read properties of undefined rather than a DecodeError',
    );
  });

  test('is reproduced by that call, which a fixed codec passes', () => {
    const drawn: CodecUnderTest<Message> = {
      ...messages,
      decode: (bytes) => decodeMessage(bytes[0] === 9 ? Uint8Array.of(1, ...bytes.subarray(1)) : bytes),
    };
    const first = failure(() => checkCodec(drawn, { seed: 3 }));
    const line = first.message.split('\n').at(-1)!;
    const options = JSON.parse(line.slice(line.indexOf('{'), -1)) as object;
    const again = failure(() => checkCodec(drawn, options));
    expect(again.message).toBe(first.message);
    expect(checkCodec(messages, options)).toMatchObject({ cases: 1 });
  });

  test('is reported if only names a nonexistent case', () => {
    expect(() => checkCodec(messages, { only: 'flip/99/0.0' })).toThrow(
      'the option "only" must name a case of this codec and seed, got "flip/99/0.0"',
    );
  });

  test('is reported if samples is empty', () => {
    expect(() => checkCodec({ ...sound, samples: [] })).toThrow('samples must not be empty');
  });
});
