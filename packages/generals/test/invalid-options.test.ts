/** Passes values of the wrong type for every option, as a JavaScript caller could. */
import { expect, test } from 'vitest';
import {
  benOr,
  binaryAgreement,
  bounds,
  dealCoins,
  exploreAll,
  findSuspects,
  hexagonAttack,
  oralMessages,
  phaseKing,
  quorumRegister,
  reliableBroadcast,
  run,
  signedMessages,
  toProtocol,
} from '../src/index.ts';

const VALUES = [null, true, 'x', 7, 2n, {}, [], Symbol('x'), () => 1];
const kings = phaseKing({ traitors: 1 });
const keys = { sign: () => '', verify: () => true };
const testimony = [{ by: 1, of: 0, order: 'x', signed: true }];

const CALLS = {
  run: [(options) => run(kings, options), { nodes: 4, input: 1, traitors: [1], strategy: 'lying', seed: 1 }],
  exploreAll: [(options) => exploreAll(kings, options), { nodes: 3, traitors: 1, silence: false, limit: 100_000 }],
  hexagonAttack: [(options) => hexagonAttack(kings, options), { nodes: 3, traitors: 1 }],
  oralMessages: [oralMessages, { traitors: 1, values: ['a', 'b'] }],
  signedMessages: [signedMessages, { traitors: 1, values: ['a', 'b'] }],
  phaseKing: [phaseKing, { traitors: 1, roundsPerPhase: 2, values: ['a', 'b'] }],
  bounds: [bounds, { model: 'synchronous', fault: 'byzantine', faults: 1 }],
  findSuspects: [findSuspects, { nodes: 3, traitors: 1, testimony }],
  testimony: [(each) => findSuspects({ nodes: 3, testimony: [each] }), testimony[0]],
  quorumRegister: [quorumRegister, { kind: 'masking', nodes: 5, traitors: 1, quorum: 4 }],
  toProtocol: [(options) => toProtocol(kings, options), { keys }],
  reliableBroadcast: [reliableBroadcast, { traitors: 1, sender: 0 }],
  benOr: [benOr, { faults: 1, kind: 'fail-stop' }],
  binaryAgreement: [binaryAgreement, { traitors: 1 }],
  dealCoins: [dealCoins, { nodes: 4, traitors: 1, rounds: 2, random: () => 1 }],
} as never as Record<string, [call: (options) => unknown, good: object]>;

/** Additional types that an option accepts. */
const TAKES = {
  'run strategy': ['function'],
  'run input': ['list'],
  'testimony order': ['null', 'number', 'boolean'],
};

const typeOf = (value) => (value === null ? 'null' : Array.isArray(value) ? 'list' : typeof value);

test.each(Object.entries(CALLS))('%s rejects an option of the wrong type with an error code', (name, [call, good]) => {
  expect(() => call(good)).not.toThrow();
  const faults = [];
  for (const [option, right] of Object.entries(good)) {
    const taken = [typeOf(right), ...(TAKES[`${name} ${option}`] ?? [])];
    for (const value of VALUES.filter((each) => !taken.includes(typeOf(each))))
      try {
        call({ ...good, [option]: value });
        faults.push(`${option}: ${typeOf(value)} is taken`);
      } catch (error) {
        if (typeof error.code !== 'string') faults.push(`${option}: ${typeOf(value)} gives ${error}`);
      }
  }
  expect(faults).toEqual([]);
});
