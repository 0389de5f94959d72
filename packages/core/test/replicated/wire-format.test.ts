/** Frozen requests and replies. Members of different releases exchange them, so the bytes must never change. */
import { expect, test } from 'vitest';
import {
  decodeReply,
  decodeRequest,
  encodeReply,
  encodeRequest,
  type RequestBody,
  type ServiceReply,
} from '../../src/replicated/wire-format.ts';

const peers = [{ id: 'n2', address: 'b:1' }];
const view = { clusterId: 'c1', lastIndex: 300, members: peers };
const submit = { type: 'submit', command: Uint8Array.of(7), ticket: Uint8Array.of(8), timeoutMs: 2_000 } as const;
const query = { type: 'query', query: Uint8Array.of(9), stale: true, timeoutMs: 2_000 } as const;
const result = { type: 'result', result: Uint8Array.of(7), isOnlyAttempt: true, ticket: Uint8Array.of(8) } as const;

test.each<[string, RequestBody]>([
  ['01010473686f70026e31', { type: 'status' }],
  ['01030473686f70026e31', { type: 'ping' }],
  [
    '01020473686f70026e31026e3203623a310164010005',
    { type: 'membership', ...peers[0]!, diskId: 'd', isEmpty: true, mayReplace: false, waitedMs: 5 },
  ],
  ['02040473686f70026e3101070108d00f026331', { ...submit, clusterId: 'c1' }],
  ['02050473686f70026e31010901d00f026331', { ...query, clusterId: 'c1' }],
  ['02060473686f70026e31', { type: 'describe' }],
  ['02070473686f70026e31026e32026331ac0201026e3203623a31', { type: 'introduce', id: 'n2', ...view }],
  ['02140473686f70026e31', { type: 'level' }],
  ['04280473686f70026e31', { type: 'limits' }],
  ['05460473686f70026e31', { type: 'prefixes' }],
  ['08640473686f70026e31', { type: 'foundersLevel' }],
])('the request %s is read and written unchanged', (hex, body) => {
  const request = { ...body, cluster: 'shop', to: 'n1' };
  expect(decodeRequest(Uint8Array.fromHex(hex))).toMatchObject(request);
  expect(encodeRequest(request)).toEqual(Uint8Array.fromHex(hex));
});

test.each<[string, number, ServiceReply]>([
  ['01020302633101026e3203623a31', 1, { type: 'member', incarnation: 3, clusterId: 'c1', peers }],
  ['01030107010108', 1, result],
  ['010404026e6f', 1, { type: 'refused', reason: 'bad-request', detail: 'no' }],
  ['02030107010108', 2, result],
  ['020406026e6f', 2, { type: 'refused', reason: 'too-large', detail: 'no' }],
  ['0205', 2, { type: 'unknown' }],
  ['0207026331ac0201026e3203623a3101', 2, { type: 'view', ...view, isReady: true }],
  ['021401640201', 2, { type: 'level', diskId: 'd', supported: 2, announced: 1 }],
  ['0428808004', 4, { type: 'limits', maxBatchBytes: 65_536 }],
  ['05460102612f0373657403', 5, { type: 'prefixes', added: [{ prefix: 'a/', rule: 'set', n: 3 }] }],
  ['086401640902633108', 8, { type: 'foundersLevel', diskId: 'd', maxLevel: 9, clusterId: 'c1', recordedLevel: 8 }],
])('the reply %s of version %i is read and written unchanged', (hex, version, reply) => {
  expect(decodeReply(Uint8Array.fromHex(hex))).toMatchObject(reply);
  expect(encodeReply(reply, version)).toEqual(Uint8Array.fromHex(hex));
});

test.each(['01040473686f70026e3101070108d00f', '01050473686f70026e31010901d00f'])(
  'the call %s of version 1 is refused, because it could be meant for another cluster of the same name',
  (hex) => {
    expect(() => decodeRequest(Uint8Array.fromHex(hex))).toThrow('kind');
  },
);

test('kind 90 is reserved, so its request and its reply are refused', () => {
  expect(() => decodeRequest(Uint8Array.fromHex('075a0473686f70026e31'))).toThrow('kind');
  expect(() => decodeReply(Uint8Array.fromHex('075a01'))).toThrow('kind');
});
