import { paxos } from '@dsys/paxos';
import {
  checkConsensus,
  checkLasso,
  classify,
  coreSystem,
  gilbertLynch,
  lasso,
  protocolWithout,
  runStoreScenario,
  valency,
} from '@dsys/theorems';
import type { Rows } from './rows.ts';

const flipper = { initial: () => [0], next: (n: number) => [{ action: 'flip', state: 1 - n }] };
const loop = { from: 0, path: [], loop: ['flip', 'flip'] };
const decided = () => null;
const pause = { type: 'pause', waits: () => false } as const;

const nodes = ['n1', 'n2', 'n3'];
const protocol = paxos({ name: 'motto', acceptors: nodes });
// No call gets far enough to use the workload.
const system = { protocol, nodes, workload: {} } as never;
const store = { system, write: () => 0, read: () => 0 };

export const rows: Rows = {
  checkConsensus: (unknown) => checkConsensus(protocolWithout('termination'), unknown),
  checkLasso: (unknown) => checkLasso(flipper, loop, { decided, ...unknown }),
  'checkLasso: assumption': (unknown) => checkLasso(flipper, loop, { decided, assumption: { ...pause, ...unknown } }),
  classify: (unknown) => classify(store, unknown),
  coreSystem: (unknown) => coreSystem(protocol, { nodes: { n1: null }, ...unknown }),
  gilbertLynch: (unknown) => gilbertLynch(system, { write: 1, read: 0, side: ['n1'], ...unknown }),
  lasso: (unknown) => lasso(flipper, { decided, ...unknown }),
  'lasso: assumption': (unknown) => lasso(flipper, { decided, assumption: { ...pause, ...unknown } }),
  runStoreScenario: (unknown) => runStoreScenario(store, [], unknown),
  'runStoreScenario: steps': (unknown) => runStoreScenario(store, [{ write: 'n1', ...unknown }]),
  valency: (unknown) => valency(flipper, { decided, ...unknown }),
};
