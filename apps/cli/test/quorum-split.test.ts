/** How the quorum commands tell separate stores apart. */
import { expect, test } from 'vitest';
import { splitOf } from '../src/commands/quorum/store.ts';

const node = (
  id: string,
  nodes: string,
  { version = 1, membership = 'member', ...more }: Record<string, unknown> = {},
) => ({
  url: id,
  status: {
    id,
    cluster: 'shop',
    storeId: null,
    ring: { version, epoch: 0, membership, nodes: nodes.split(' ') },
    ...more,
  },
});

test.each([
  ['have one ID', false, [node('n1', 'n1', { storeId: 'a' }), node('n2', 'n2', { storeId: 'a', version: 3 })]],
  ['have two IDs', true, [node('n1', 'n1 n2', { storeId: 'a' }), node('n2', 'n1 n2', { storeId: 'b' })]],
  ['have two names', true, [node('n1', 'n1 n2'), node('n2', 'n1 n2', { cluster: 'other' })]],
  ['have one ID, which only one knows yet', false, [node('n1', 'n1 n2', { storeId: 'a' }), node('n2', 'n1 n2')]],
  ['have no ID, each alone', true, [node('n1', 'n1'), node('n2', 'n2')]],
  ['have no ID, one with an outdated ring', false, [node('n1', 'n1'), node('n2', 'n2', { version: 3 })]],
  ['include one that is joining', false, [node('n1', 'n1'), node('n2', 'n2', { membership: 'new' })]],
])('nodes that %s are separate stores: %s', (_, isSplit, found) => {
  expect(splitOf(found as never) !== null).toBe(isSplit);
});
