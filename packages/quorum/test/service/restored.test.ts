/** Only a node that has always been alone may stop for another restore. Any other may hold a store's only data. */
import { expect, test } from 'vitest';
import { isSoleInitialMember } from '../../src/service/restored.ts';

const RESTORED = { epoch: 0, version: 1, nodes: ['n1'], next: null };

test.each([
  ['has just been restored', {}, true],
  ['has agreed on a later topology', { epoch: 1 }, false],
  ['changed its members before topologies had epochs', { version: 3 }, false],
  ['is adding a member', { next: ['n1', 'n2'] }, false],
  ['has another member', { nodes: ['n1', 'n2'] }, false],
  ['is not the only member', { nodes: ['n2'] }, false],
])('whether a node that %s looks for a second restore', (_, change, expected) => {
  const node = { id: 'n1', status: () => ({ ring: { ...RESTORED, ...change } }) };
  expect(isSoleInitialMember(node as never)).toBe(expected);
});
