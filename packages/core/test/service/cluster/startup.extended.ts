import { expect, test } from 'vitest';
import { exploreStartup } from './startup-model.ts';

test('no second cluster forms in any interleaving with up to two emptied disks', () => {
  expect(exploreStartup(2).violation).toBeNull();
});
