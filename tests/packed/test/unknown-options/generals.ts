import type { Protocol, ProtocolTypes, Recovery } from '@dsys/core';
import {
  benOr,
  binaryAgreement,
  bounds,
  dealCoins,
  exploreAll,
  findSuspects,
  hexagonAttack,
  inRounds,
  oralMessages,
  phaseKing,
  quorumRegister,
  reliableBroadcast,
  run,
  signedMessages,
  toProtocol,
} from '@dsys/generals';
import type { Rows } from './rows.ts';

const kings = phaseKing({ traitors: 1 });
const nodes = ['n1', 'n2', 'n3', 'n4'];
const report = { by: 1, of: 0, order: 'attack' };
const dealing = { nodes: 4, traitors: 1, rounds: 1, random: () => 0 };

function recover<V extends ProtocolTypes>(protocol: Protocol<V>, options: object): unknown {
  return protocol.recover({ agreement: 'a', nodes, input: 1, ...options }, { id: 'n1', boot: 1 } as Recovery, [], 0);
}

export const rows: Rows = {
  benOr: (unknown) => benOr({ faults: 1, ...unknown }),
  'benOr: recover': (unknown) => recover(benOr({ faults: 1, kind: 'fail-stop' }), { seed: 1, ...unknown }),
  binaryAgreement: (unknown) => binaryAgreement({ traitors: 1, ...unknown }),
  'binaryAgreement: recover': (unknown) =>
    recover(binaryAgreement({ traitors: 1 }), { coins: dealCoins(dealing)[0], ...unknown }),
  bounds: (unknown) => bounds({ faults: 1, ...unknown }),
  dealCoins: (unknown) => dealCoins({ ...dealing, ...unknown }),
  exploreAll: (unknown) => exploreAll(kings, { nodes: 3, traitors: 1, ...unknown }),
  findSuspects: (unknown) => findSuspects({ nodes: 3, testimony: [report], ...unknown }),
  'findSuspects: testimony': (unknown) => findSuspects({ nodes: 3, testimony: [{ ...report, ...unknown }] }),
  hexagonAttack: (unknown) => hexagonAttack(kings, unknown),
  inRounds: (unknown) =>
    inRounds(toProtocol(kings), { nodes, rounds: 1, values: [0, 1], decided: () => null, ...unknown }),
  oralMessages: (unknown) => oralMessages({ traitors: 1, ...unknown }),
  phaseKing: (unknown) => phaseKing({ traitors: 1, ...unknown }),
  quorumRegister: (unknown) => quorumRegister({ kind: 'masking', nodes: 5, traitors: 1, ...unknown }),
  reliableBroadcast: (unknown) => reliableBroadcast({ traitors: 1, ...unknown }),
  'reliableBroadcast: recover': (unknown) => recover(reliableBroadcast({ traitors: 1 }), unknown),
  run: (unknown) => run(kings, { nodes: 4, input: 1, ...unknown }),
  signedMessages: (unknown) => signedMessages({ traitors: 1, ...unknown }),
  toProtocol: (unknown) => toProtocol(kings, unknown),
  'toProtocol: recover': (unknown) => recover(toProtocol(kings), { roundMs: 100, ...unknown }),
};
