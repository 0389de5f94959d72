import { expect, test } from 'vitest';
import { nextStep } from '../../../src/replicated/startup-rules.ts';
import { exploreStartup } from './startup-model.ts';

test('three empty nodes agree on one list in every interleaving, and can all start', () => {
  expect(exploreStartup(0)).toMatchObject({ violation: null, allStarted: 1 });
});

test('the model detects a node that adopts a list without confirming it', () => {
  const hasty: typeof nextStep = (node, round) =>
    nextStep(
      nextStep(node, round).type === 'confirm' ? { ...node, status: { ...node.status, stage: 'busy' } } : node,
      round,
    );
  expect(exploreStartup(1, hasty).violation).toContain('different lists');
});
