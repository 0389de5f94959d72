/** The protobuf codec, gRPC's framing and the JSON parser. A failing property prints its seed and its shrunk input. */
import { createRequire } from 'node:module';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import {
  decodeStatusMessage,
  encodeStatusMessage,
  etcdError,
  FrameReader,
  formatTimeout,
  frame,
  GrpcError,
  parseTimeout,
  toGrpcError,
  toKvError,
} from '../../../src/etcd/grpc/index.ts';
import { encodeInSlices } from '../../../src/etcd/proto/encode.ts';
import { decode, encode, grpcPathOf, METHODS, ProtoError, sizeOf } from '../../../src/etcd/proto/index.ts';
import { fromJson, toJsonSlices } from '../../../src/etcd/proto/json.ts';
import { MESSAGES } from '../../../src/etcd/proto/messages.ts';
import { schemaOf } from '../../../src/etcd/proto/schema.ts';
import { JsonReader } from '../../../src/etcd/server/json-reader.ts';
import { bytes, text } from './harness.ts';

const seed = Number(process.env['DSYS_SEED'] ?? 1);
const scale = Number(process.env['DSYS_SCALE'] ?? 1);
async function check(property, numRuns: number) {
  await fc.assert(property, { seed, numRuns: numRuns * scale }).catch((cause) => {
    throw new Error(`Replay: DSYS_SEED=${seed} npx vitest run etcd/server/codec`, { cause });
  });
}

const SCALARS = {
  bool: fc.boolean(),
  uint32: fc.nat(2 ** 32 - 1),
  int64: fc.oneof(fc.nat(300), fc.maxSafeInteger()),
  id: fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n),
  uid: fc.bigInt(0n, 2n ** 64n - 1n),
  bytes: fc.uint8Array({ maxLength: 200 }),
  string: fc.string({ unit: fc.constantFrom('a', '1', '"', '\\', '}', '\n', '\ufeff', 'é', '😀') }),
  enum: fc.integer({ min: -1, max: 6 }),
};

/** Generates messages in their decoded form. */
function messagesOf(schema, depth = 0) {
  const values = (field) => (field.schema ? messagesOf(field.schema, depth + 1) : SCALARS[field.kind]);
  const fields = schema.fields.filter((field) => depth < 4 || !field.schema);
  const plain = fields
    .filter((field) => !field.isOneof)
    .map((field) => [field.name, field.isRepeated ? fc.array(values(field), { maxLength: 2 }) : values(field)]);
  const choices = fields.filter((field) => field.isOneof).map((field) => fc.record({ [field.name]: values(field) }));
  return fc
    .tuple(fc.record(Object.fromEntries(plain), { requiredKeys: [] }), fc.oneof(fc.constant({}), ...choices))
    .map(([some, choice]) => ({ ...schema.defaults, ...some, ...choice }));
}

const namedMessages = (names) =>
  fc.oneof(...names.map((name) => fc.tuple(fc.constant(name), messagesOf(schemaOf(name)))));
const anyMessage = namedMessages(Object.keys(MESSAGES));
const anyRequest = namedMessages(['TxnRequest', 'WatchRequest', 'RangeRequest', 'MemberAddRequest']);
const json = (name, message) => [...toJsonSlices(name, message)].join('');

/** Edits that overwrite, insert or delete a byte. */
const edits = (byte) =>
  fc.array(fc.tuple(fc.nat(), fc.nat(1), fc.array(byte, { maxLength: 2 })), { minLength: 1, maxLength: 4 });
function damaged(data: Uint8Array, changes) {
  const result = [...data];
  for (const [at, deleted, inserted] of changes) result.splice(at % (result.length + 1), deleted, ...inserted);
  return Uint8Array.from(result);
}

/** Feeds a reader in chunks of these sizes. */
function readAll(reader, data: Uint8Array, sizes: number[]): Uint8Array[] {
  const messages: Uint8Array[] = [];
  for (let at = 0, i = 0; at < data.length; i++)
    messages.push(...reader.push(data.subarray(at, (at += sizes[i % sizes.length]!))));
  return messages.map((message) => Uint8Array.from(message));
}
const chunkSizes = fc.array(fc.integer({ min: 1, max: 40 }), { minLength: 1 });

/** Returns the result, or null after an error that a client can be told about. */
function orRefusal(run) {
  try {
    return run();
  } catch (error) {
    if (error instanceof ProtoError || error instanceof GrpcError) return null;
    throw error;
  }
}

function nestedTxn(depth: number) {
  let txn = {};
  for (let i = 0; i < depth; i++) txn = { success: [{ request_txn: txn }] };
  return txn;
}

describe('protobuf', () => {
  test('every call agrees with protobufjs and the definitions in the npm package etcd3', async () => {
    const fromEtcd3 = createRequire(createRequire(import.meta.url).resolve('etcd3/package.json'));
    const services = fromEtcd3('@grpc/proto-loader').loadSync(fromEtcd3.resolve('./proto/rpc.proto'), {
      keepCase: true,
      longs: String,
    });
    // Their result goes through our JSON parser, so the field names must agree as well as the numbers.
    const asJson = (value) =>
      JSON.stringify(value, (_, item) => (item?.type === 'Buffer' ? Buffer.from(item.data).toString('base64') : item));
    for (const [method, [service, request, response, kind]] of Object.entries(METHODS)) {
      // etcd3 has no definitions of these services.
      if (['Lock', 'Election', 'Health'].includes(service)) continue;
      const theirs = services[`etcdserverpb.${service}`][method];
      expect([theirs.path, theirs.requestStream, theirs.responseStream]).toEqual([
        grpcPathOf(method),
        kind === 'duplex',
        kind !== 'unary',
      ]);
      for (const [name, side] of [
        [request, 'request'],
        [response, 'response'],
      ]) {
        // Some unsigned fields of theirs are signed here, so negative numbers are left out.
        const messages = messagesOf(schemaOf(name)).filter(
          (message) => !/"(raft\w+|remaining_bytes|authRevision)":"-/.test(json(name, message)),
        );
        await check(
          fc.property(messages, (message) => {
            const read = theirs[`${side}Deserialize`](encode(name, message));
            expect(fromJson(name, asJson(read), 1000)).toEqual(message);
            expect(decode(name, theirs[`${side}Serialize`](read))).toEqual(message);
          }),
          10,
        );
      }
    }
  });

  test('a message survives encoding, and its size is predicted', async () => {
    await check(
      fc.property(anyMessage, ([name, message]) => {
        const encoded = encode(name, message);
        expect(decode(name, encoded)).toEqual(message);
        expect(sizeOf(name, message)).toBe(encoded.length);
        expect(Buffer.concat([...encodeInSlices(name, message)])).toEqual(encoded);
      }),
      300,
    );
  });

  test('a large nested message is cut into small slices, in protobuf and in JSON', () => {
    const kvs = [
      { value: new Uint8Array(1_000_001).fill(1) },
      ...Array(3000).fill({ key: bytes('k'), value: new Uint8Array(200) }),
    ];
    const message = { succeeded: true, responses: [{ response_range: { kvs, count: 3001 } }, { response_put: {} }] };
    const [slices, texts] = [[...encodeInSlices('TxnResponse', message)], [...toJsonSlices('TxnResponse', message)]];
    const whole = encode('TxnResponse', message);
    expect(Buffer.concat(slices).equals(whole)).toBe(true);
    expect(encode('TxnResponse', fromJson('TxnResponse', texts.join(''), 4000)).equals(whole)).toBe(true);
    expect(Math.max(...[...slices, ...texts].map(({ length }) => length))).toBeLessThan(300_000);
  });

  test('damaged and random bytes are refused, or decode to a message that survives encoding', async () => {
    let accepted = 0;
    await check(
      fc.property(anyRequest, edits(fc.nat(255)), fc.uint8Array(), ([name, message], changes, noise) => {
        for (const input of [damaged(encode(name, message), changes), noise]) {
          const decoded = orRefusal(() => decode(name, input));
          if (decoded === null) continue;
          accepted++;
          expect(decode(name, encode(name, decoded))).toEqual(decoded);
        }
      }),
      1000,
    );
    expect(accepted).toBeGreaterThan(100);
  });

  test.each([
    ['the largest int64 saturates', 'CompactionRequest', '08ffffffffffffffff7f', { revision: Number.MAX_SAFE_INTEGER }],
    [
      'the smallest int64 saturates',
      'CompactionRequest',
      '0880808080808080808001',
      { revision: Number.MIN_SAFE_INTEGER },
    ],
    ['an ID keeps all 64 bits', 'MoveLeaderRequest', '08ffffffffffffffffff01', { targetID: 2n ** 64n - 1n }],
    [
      'unknown fields are skipped',
      'CompactionRequest',
      '7801 7a0100 790000000000000000 7d00000000 0805',
      { revision: 5 },
    ],
    ['filters may be packed or not', 'WatchCreateRequest', '2a020001 2801', { filters: [0, 1, 1] }],
    ['the last member of a oneof wins', 'Compare', '2005 3007', { version: undefined, mod_revision: 7 }],
    [
      'a message that occurs twice is merged',
      'HeaderOnly',
      '0a021805 0a022007',
      { header: { revision: 5, raft_term: 7 } },
    ],
  ])('%s', (_, name, hex, expected) => {
    expect(decode(name, Buffer.from(hex.replaceAll(' ', ''), 'hex'))).toMatchObject(expected);
  });

  test.each([
    ['a length beyond the end', '0a05ff'],
    ['a length of 2^32', '0a8080808010'],
    ['a varint of 11 bytes', '18ffffffffffffffffffff01'],
    ['field number 0', '0000'],
    ['the wrong wire type', '0801'],
    ['a group', '7b'],
    ['a truncated fixed64', '7900'],
  ])('%s is malformed', (_, hex) => {
    expect(() => decode('PutRequest', Buffer.from(hex, 'hex'))).toThrow(expect.objectContaining({ code: 'malformed' }));
  });

  test("etcd's deepest transaction is read, but deeper ones and long lists are refused", () => {
    const tooComplex = expect.objectContaining({ code: 'too-complex' });
    const wide = { success: Array(101).fill({}) };
    for (const read of [
      (txn, max) => decode('TxnRequest', encode('TxnRequest', txn), max),
      (txn, max) => fromJson('TxnRequest', json('TxnRequest', txn), max),
    ]) {
      expect(read(nestedTxn(128), 1000).success).toHaveLength(1);
      expect(() => read(nestedTxn(200), 1000)).toThrow(tooComplex);
      expect(() => read(wide, 100)).toThrow(tooComplex);
    }
  });
});

describe('gRPC', () => {
  test('messages are the same however the stream is cut', async () => {
    await check(
      fc.property(fc.array(fc.uint8Array({ maxLength: 60 })), chunkSizes, (keys, sizes) => {
        const reader = new FrameReader(100);
        const messages = readAll(reader, Buffer.concat(keys.map((key) => frame('PutRequest', { key }))), sizes);
        expect(messages.map((message) => decode('PutRequest', message).key)).toEqual(keys);
        expect(reader.pendingBytes).toBe(0);
      }),
      200,
    );
  });

  test('a damaged stream has the same outcome however it is cut, and the reader stays within its limit', async () => {
    const valid = Buffer.concat([3, 0, 40].map((length) => frame('PutRequest', { key: new Uint8Array(length) })));
    await check(
      fc.property(edits(fc.nat(255)), chunkSizes, (changes, sizes) => {
        const [input, reader] = [damaged(valid, changes), new FrameReader(64)];
        expect(orRefusal(() => readAll(reader, input, sizes))).toEqual(
          orRefusal(() => readAll(new FrameReader(64), input, [1000])),
        );
        expect(reader.pendingBytes).toBeLessThan(69);
      }),
      500,
    );
  });

  test('any status message survives as a legal header value', async () => {
    await check(
      fc.property(fc.string({ unit: fc.constantFrom(' ', '%', '4', 'a', '\n', '\0', 'é', '😀') }), (message) => {
        expect(encodeStatusMessage(message)).toMatch(/^(?! )[ -~]*(?<! )$/);
        expect(decodeStatusMessage(encodeStatusMessage(message))).toBe(message);
      }),
      200,
    );
  });

  test('timeouts are read in every unit, and rounded up', () => {
    expect(['1H', '2M', '3S', '4m', '1500u', '1n'].map(parseTimeout)).toEqual([3_600_000, 120_000, 3000, 4, 2, 1]);
    expect(['', '5', '-1S', '123456789m', '1s'].map(parseTimeout)).toEqual(Array(5).fill(null));
    expect([0.5, 2e9].map(formatTimeout)).toEqual(['1m', '2000000S']);
  });

  test('a refusal keeps its code on the way to a client, and other errors are no refusals', () => {
    const error = toKvError(etcdError('lease-not-found'))!;
    expect(error.code).toBe('lease-not-found');
    expect(toGrpcError(error)).toMatchObject({ status: 5, message: 'etcdserver: requested lease not found' });
    expect(toKvError(etcdError('no-leader'))).toBeUndefined();
  });
});

describe('JSON', () => {
  test('messages survive, however the body is cut', async () => {
    await check(
      fc.property(anyMessage, fc.constantFrom('', '\r\n '), chunkSizes, ([name, message], separator, sizes) => {
        const objects = readAll(new JsonReader(1e6), bytes((json(name, message) + separator).repeat(2)), sizes);
        expect(objects.map((object) => fromJson(name, text(object), 1000))).toEqual([message, message]);
      }),
      300,
    );
  });

  test('damaged text and arbitrary values are refused, or give a message that survives encoding', async () => {
    const syntax = fc.constantFrom(...bytes('{}[]",:\\-.e019 nA='));
    let accepted = 0;
    await check(
      fc.property(
        anyRequest,
        edits(syntax),
        fc.jsonValue({ maxDepth: 2 }),
        fc.nat(),
        ([name, message], changes, value, n) => {
          const { fields } = schemaOf(name);
          for (const body of [
            damaged(bytes(json(name, message)), changes),
            bytes(JSON.stringify({ [fields[n % fields.length]!.name]: value })),
          ]) {
            for (const parsed of orRefusal(() =>
              new JsonReader(1e6).push(body).map((object) => fromJson(name, text(object), 1000)),
            ) ?? []) {
              accepted++;
              expect(sizeOf(name, decode(name, encode(name, parsed)))).toBe(sizeOf(name, parsed));
            }
          }
        },
      ),
      1000,
    );
    expect(accepted).toBeGreaterThan(100);
  });

  test('a bare 63-bit number keeps its digits, and digits in a string are left alone', () => {
    expect(fromJson('LeaseGrantRequest', '{"ID": 9223372036854775001,"TTL":"5"}', 9)).toEqual({
      ID: 9223372036854775001n,
      TTL: 5,
    });
    expect(fromJson('AuthenticateRequest', '{"name":"\\":12345678901234567"}', 9).name).toBe('":12345678901234567');
  });

  test('lowerCamelCase names, enum names, null and unknown fields are accepted', () => {
    const body = '{"rangeEnd":"-_8","sortOrder":"DESCEND","key":null,"__proto__":{"limit":1}}';
    expect(fromJson('RangeRequest', body, 9)).toMatchObject({
      range_end: Uint8Array.of(251, 255),
      sort_order: 2,
      limit: 0,
    });
  });

  test.each([
    ['{"key":"a b"}', 'key must be a base64 string, got "a b"'],
    ['{"limit":1.5}', 'limit must be a 64-bit integer, got 1.5'],
    ['{"limit":9223372036854775808}', 'limit must be a 64-bit integer'],
    ['{"sort_order":"UP"}', 'sort_order must be one of NONE, ASCEND, DESCEND, got "UP"'],
    ['{"keys_only":"yes"}', 'keys_only must be true or false'],
  ])('%s is refused with the name of the field', (body, message) => {
    expect(() => fromJson('RangeRequest', body, 9)).toThrow(message);
  });

  test('size and depth are refused before the object is complete', () => {
    expect(() => new JsonReader(100).push(bytes(`{"key":"${'A'.repeat(100)}`))).toThrow('more than 100 bytes');
    expect(() => new JsonReader(1e6).push(bytes(`{"a":${'['.repeat(1000)}`))).toThrow('nested too deeply');
  });
});
