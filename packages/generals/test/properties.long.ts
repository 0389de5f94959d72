/** Checks this package's three cores against the properties that every `@dsys/core` protocol must satisfy. */
import { protocolCases } from '@dsys/core/testing';
import { describe, test } from 'vitest';
import { benOr, binaryAgreement, signedMessages, toProtocol } from '../src/index.ts';
import { dealt } from './agreement-runner.ts';
import { keys } from './keys.ts';

describe('signed messages over a network pass the conformance test', () => {
  const subject = {
    protocol: toProtocol(signedMessages({ traitors: 1 }), { keys }),
    options: (nodes) => ({ agreement: 'a', nodes, input: 'attack', roundMs: 20 }),
    nodeCount: 4,
    appliesProposals: false,
    input: (_random, ref) => ({ type: 'begin', ref }),
  };
  for (const { name, run } of protocolCases(subject as never, { seeds: 1 })) test(name, run);
});

describe('an asynchronous protocol passes the conformance test', () => {
  const subject = {
    protocol: benOr({ faults: 1, kind: 'fail-stop' }),
    options: (nodes, id) => ({ agreement: 'a', nodes, input: nodes.indexOf(id) % 2, seed: 1, resendMs: 20 }),
    appliesProposals: false,
    input: (_random, ref) => ({ type: 'begin', ref }),
  };
  for (const { name, run } of protocolCases(subject as never, { seeds: 1 })) test(name, run);
});

describe('binary agreement passes the conformance test', () => {
  const hands = dealt(4, 1);
  const subject = {
    protocol: binaryAgreement({ traitors: 1 }),
    options: (nodes, id) => ({
      agreement: 'a',
      nodes,
      input: nodes.indexOf(id) % 2,
      coins: hands[nodes.indexOf(id)],
      resendMs: 20,
    }),
    nodeCount: 4,
    appliesProposals: false,
    input: (_random, ref) => ({ type: 'begin', ref }),
  };
  for (const { name, run } of protocolCases(subject as never, { seeds: 1 })) test(name, run);
});
