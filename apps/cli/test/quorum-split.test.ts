/** How the quorum commands tell separate stores apart. */
import { expect, test } from 'vitest';
import { splitOf } from '../src/commands/quorum/store.js';

const node = (
  id: string,
  nodes: string,
  { version = 1, standing = 'member', ...more }: Record<string, unknown> = {},
) => ({
  url: id,
  status: { id, cluster: 'shop', ring: { version, standing, nodes: nodes.split(' ') }, ...more },
});

test.each([
  ['have one ID', false, [node('n1', 'n1', { storeId: 'a' }), node('n2', 'n2', { storeId: 'a', version: 3 })]],
  ['have two IDs', true, [node('n1', 'n1 n2', { storeId: 'a' }), node('n2', 'n1 n2', { storeId: 'b' })]],
  ['have two names', true, [node('n1', 'n1 n2'), node('n2', 'n1 n2', { cluster: 'other' })]],
  ['run two releases', false, [node('n1', 'n1 n2', { storeId: 'a' }), node('n2', 'n1 n2')]],
  ['run an older release, each alone', true, [node('n1', 'n1'), node('n2', 'n2')]],
  ['run an older release, one with an outdated ring', false, [node('n1', 'n1'), node('n2', 'n2', { version: 3 })]],
  ['include one that is joining', false, [node('n1', 'n1'), node('n2', 'n2', { standing: 'new' })]],
])('nodes that %s are separate stores: %s', (_, isSplit, found) => {
  expect(splitOf(found as never) !== null).toBe(isSplit);
});
