/** A misspelt hook must not turn its check off. */
import { expect, test } from 'vitest';
import { simulate, simulateService } from '../src/index.ts';
import { QUIET, scriptedSystem } from './scripted.ts';

const core = scriptedSystem();
const service = {
  name: 'idle',
  nodes: ['n1'],
  start: () => ({}),
  workload: { next: () => null, describe: () => ({ f: 'get' }), ask: () => ({ type: 'ok' }) },
};

test.each([
  ['atPeace', 'checkAfterRecovery'],
  ['checkAfterRecover', 'checkAfterRecovery'],
  ['enforcePeers', 'enforcesPeers'],
])('a system with the member %s is refused, with the advice %s', async (name, advice) => {
  const message = `system: unknown option "${name}". Did you mean "${advice}"?`;
  expect(() => simulate({ ...core, [name]: () => 'stuck' }, QUIET)).toThrow(message);
  await expect(simulateService({ ...service, [name]: () => 'stuck' }, QUIET)).rejects.toThrow(message);
});

test('a workload with an unknown member is refused', async () => {
  const extended = (system) => ({ ...system, workload: { ...system.workload, takes: () => false } });
  const message = 'system.workload: unknown option "takes". Did you mean "acceptsClients"?';
  expect(() => simulate(extended(core), QUIET)).toThrow(message);
  await expect(simulateService(extended(service), QUIET)).rejects.toThrow(message);
});

test('the hooks of a class run, and a misspelt one is refused', () => {
  class Checked {
    checkAfterRecovery() {
      return 'stuck';
    }
  }
  class Misspelt {
    checkAfterRecover() {
      return 'stuck';
    }
  }
  expect(simulate(Object.assign(new Checked(), core), QUIET).violation?.detail).toBe('stuck');
  expect(() => simulate(Object.assign(new Misspelt(), core), QUIET)).toThrow('"checkAfterRecover"');
});
