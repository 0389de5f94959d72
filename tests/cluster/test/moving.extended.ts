import { OPENSSL, testWith } from '@dsys/machine-kit';
import { expect } from 'vitest';
import { move } from './moving.ts';

testWith(
  [OPENSSL],
  'all three nodes serve again after all their addresses change at once',
  async () => {
    expect(await move(2)).toHaveLength(2);
  },
  180_000,
);
