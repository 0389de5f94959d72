import { ByteReader, ByteWriter } from '@dsys/codec';
import { codecLaws } from '@dsys/codec/testing';
import { describe, expect, test } from 'vitest';
import {
  encodeHandshake,
  type HandshakeMessage,
  HandshakeReader,
  type Hello,
  readHello,
  writeHello,
} from '../../src/tcp/hello.ts';
import { codeOf, REASONS, reasonOf } from '../../src/tcp/reason.ts';
import { type Expectation, validateHello } from '../../src/tcp/validate-handshake.ts';

const hello: Hello = {
  protocol: { min: 1, max: 3 },
  clusterId: 'tests',
  from: 'n1',
  to: 'n2',
  lane: 'control',
  incarnation: 4,
  boot: 7,
  session: 2 ** 52,
  serial: 12,
  maxFrameBytes: 8 << 20,
  idleTimeoutMs: 2000,
};

function read(bytes: Uint8Array, chunkBytes = bytes.length): ReturnType<HandshakeReader['push']> {
  const reader = new HandshakeReader();
  for (let at = 0; at < bytes.length; at += chunkBytes) {
    const step = reader.push(bytes.subarray(at, at + chunkBytes));
    if (step !== 'more') return step;
  }
  return 'more';
}

const messages: readonly HandshakeMessage[] = [
  { kind: 'hello', hello },
  {
    kind: 'welcome',
    hello: { ...hello, lane: 'bulk', clusterId: 'größer', boot: 0, incarnation: Number.MAX_SAFE_INTEGER },
  },
  { kind: 'refusal', reason: 'other-cluster', detail: 'cluster "a" met "b"' },
];

describe('handshake messages', () => {
  // A reason of a later version reads as `broken`, so that an old node understands that it was refused.
  for (const law of codecLaws({
    encode(value: Hello) {
      const writer = new ByteWriter();
      writeHello(writer, value);
      return writer.finish();
    },
    decode: (bytes) => readHello(new ByteReader(bytes)),
    samples: [hello, { ...hello, lane: 'bulk', clusterId: 'größer', boot: 0, incarnation: Number.MAX_SAFE_INTEGER }],
    maxAllocation: 4096,
  }))
    test(law.name, law.check);

  test.each([1, 2, 5, 11, 13, 1000])(
    'are decoded from chunks of %i bytes, and trailing bytes are preserved',
    (chunkBytes) => {
      for (const message of messages) {
        const bytes = encodeHandshake(message);
        expect(read(bytes, chunkBytes)).toEqual({ message, rest: null });
        const more = Buffer.concat([bytes, Buffer.from('frames')]);
        const step = read(more);
        expect(step).toMatchObject({ message });
        expect(String(step !== 'more' && 'rest' in step ? step.rest : '')).toBe('frames');
      }
    },
  );

  test.each<[string, Uint8Array, string]>([
    ['an HTTP request', Buffer.from('G'), 'not-dsys'],
    ['a TLS client hello', Buffer.from([0x16]), 'not-dsys'],
    ['another format version', Buffer.from('dsystcp\n\x02'), 'other-carrier-version'],
    ['an unknown kind', Buffer.from('dsystcp\n\x01\x09'), 'malformed-hello'],
    ['a body beyond the maximum', Buffer.from('dsystcp\n\x01\x01\x01\x08'), 'malformed-hello'],
    ['a malformed body', Buffer.from('dsystcp\n\x01\x01\x02\x00\x07\x01'), 'malformed-hello'],
  ])('%s is rejected at the first invalid byte', (_, bytes, fault) => {
    expect(read(bytes.subarray(0, -1))).toBe('more');
    expect(read(bytes)).toMatchObject({ fault });
  });

  test('a refusal with a lone surrogate or an oversized detail can still be encoded', () => {
    const detail = `\ud800${'x'.repeat(5000)}`;
    expect(read(encodeHandshake({ kind: 'refusal', reason: 'stale', detail }))).toMatchObject({
      message: { kind: 'refusal', reason: 'stale' },
    });
  });

  test('reasons keep their numbers', () => {
    expect(REASONS.map((reason) => codeOf(reason))).toEqual(REASONS.map((_, i) => i));
    expect(REASONS.slice(0, 8)).toEqual([
      'closed',
      'not-dsys',
      'other-carrier-version',
      'malformed-hello',
      'hello-timeout',
      'other-cluster',
      'no-common-protocol',
      'wrong-node',
    ]);
    expect(reasonOf(200)).toBe('broken');
  });

  test('the version 1 encoding is stable', () => {
    expect(encodeHandshake({ kind: 'hello', hello }).toHex()).toBe(
      '647379737463700a01012e00' +
        '0103' + // protocol
        '057465737473' + // clusterId
        '026e31' + // from
        '026e32' + // to
        '00' + // lane
        '0400000000000000' + // incarnation
        '0700000000000000' + // boot
        '0000000000001000' + // session
        '0c' + // serial
        '80808004' + // maxFrameBytes
        'd00f', // idleTimeoutMs
    );
  });
});

describe('handshake validation', () => {
  const expected: Expectation = {
    self: 'n2',
    clusterId: 'tests',
    protocol: { min: 2, max: 5 },
    dialled: null,
    isPeer: (id) => id === 'n1',
    names: null,
  };

  test('negotiates the highest common protocol version', () => {
    expect(validateHello(hello, expected)).toEqual({ protocol: 3 });
    expect(validateHello({ ...hello, protocol: { min: 5, max: 9 } }, expected)).toEqual({ protocol: 5 });
  });

  test.each<[string, Partial<Hello>, Partial<Expectation>]>([
    ['other-cluster', { clusterId: 'others' }, {}],
    ['no-common-protocol', { protocol: { min: 0, max: 1 } }, {}],
    ['no-common-protocol', { protocol: { min: 6, max: 7 } }, {}],
    ['own-id', { from: 'n2' }, {}],
    ['wrong-node', { to: 'n3' }, {}],
    ['wrong-node', {}, { dialled: 'n9' }],
    ['unknown-node', { from: 'n7' }, {}],
    ['certificate-name', {}, { names: ['n3'] }],
    ['certificate-name', {}, { names: [] }],
    ['certificate-name', {}, { names: ['N1'] }],
    ['certificate-name', {}, { names: ['*'] }],
  ])('rejects with %s (%j, %j)', (fault, said, wanted) => {
    expect(validateHello({ ...hello, ...said }, { ...expected, ...wanted })).toMatchObject({ fault });
  });

  test('reports both the actual and the expected value, truncated', () => {
    const long = validateHello({ ...hello, clusterId: 'x'.repeat(255) }, expected);
    expect(long).toMatchObject({
      detail: `the remote node is in cluster "${'x'.repeat(60)}", but this node is in "tests"`,
    });
    expect(validateHello({ ...hello, protocol: { min: 6, max: 7 } }, expected)).toMatchObject({
      detail: 'the remote node supports versions 6..7, but this node supports versions 2..5',
    });
  });
});
