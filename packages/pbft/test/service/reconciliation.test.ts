/** What a client makes of replies of which no two are equal. */
import { encodeThrown } from '@dsys/core/service/internal';
import { expect, test } from 'vitest';
import { DISAGREEMENT, reconcile } from '../../src/clients/reconciliation.ts';
import type { Reply } from '../../src/clients/wire-format.ts';
import { checkCluster } from '../../src/cluster.ts';
import { encodeOutcome } from '../../src/reply-cache/results.ts';
import { commonFailureOf } from '../../src/service/common-failure.ts';
import { isQuery } from '../../src/service/replicated/operation.ts';
import { FAILURE_MARKER } from '../../src/service/replicated/signed-results.ts';
import { clusterOf } from '../samples.ts';

const raw = (bytes: Uint8Array): Reply => ({ type: 'result', view: 0, bytes });
const executed = (result: Uint8Array) => raw(encodeOutcome({ outcome: 'executed', result }));
const value = (n: number) => executed(Uint8Array.of(0, n));
const failed = (message: string, name = 'Error', code: string | null = null) =>
  executed(encodeThrown({ name, message, code }));
const NO_TEXT = FAILURE_MARKER.message;
const REFUSED: Reply = { type: 'refused', view: 0, reason: 'no' };

test.each<[string, Reply[], Reply | null]>([
  ['two replies, of which one may be a lie', [failed('a'), failed('b')], null],
  ['three different values', [value(1), value(2), value(3)], DISAGREEMENT],
  ['two different values and a refusal', [value(1), value(2), REFUSED], DISAGREEMENT],
  ['a single failure', [failed('a'), value(1), value(2)], DISAGREEMENT],
  ['a single result', [value(1), raw(Uint8Array.of(9)), raw(encodeOutcome({ outcome: 'forgotten' }))], null],
  ['a malformed failure', [failed('a'), executed(Uint8Array.of(1, 0xff)), value(1)], DISAGREEMENT],
  ['an oversized failure', [failed('a'), failed('b'.repeat(9_000)), value(1)], DISAGREEMENT],
  ['different names', [failed('a', 'A', 'x'), failed('b', 'B', 'y'), value(1)], failed(NO_TEXT)],
  ['different codes', [failed('a', 'A', 'x'), failed('b', 'A', 'y'), value(1)], failed(NO_TEXT, 'A')],
  [
    'different texts',
    [failed('a', 'Lie', 'lie'), failed('b', 'A', 'x'), failed('c', 'A', 'x')],
    failed(NO_TEXT, 'A', 'x'),
  ],
])('of %s, a client accepts only what two members share', (_, replies, expected) => {
  expect(reconcile(checkCluster(clusterOf(4)), replies, { isQuery, commonPartOf: commonFailureOf })).toEqual(expected);
});
