import {
  checkTransactions,
  explore,
  LinearizabilitySearch,
  linearizable,
  register,
  StateSpace,
  sequentiallyConsistent,
  sessionGuarantees,
  worldSystem,
} from '@dsys/check';
import { World } from '@dsys/sim';
import type { Rows } from './rows.ts';
import { system } from './sim.ts';

const still = { initial: () => [0], next: () => [] };

export const rows: Rows = {
  checkTransactions: (unknown) => checkTransactions([], unknown),
  explore: (unknown) => explore(still, unknown),
  linearizable: (unknown) => linearizable([], register, unknown),
  'new LinearizabilitySearch': (unknown) => new LinearizabilitySearch([], register, unknown),
  'new StateSpace': (unknown) => new StateSpace(still, unknown),
  sequentiallyConsistent: (unknown) => sequentiallyConsistent([], register, unknown),
  sessionGuarantees: (unknown) => sessionGuarantees([], unknown),
  worldSystem: (unknown) => worldSystem(new World(system), unknown),
};
