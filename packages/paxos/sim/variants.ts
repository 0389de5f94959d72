/** The protocol with one fault each, which explorers and seeds must find. */
import type { Protocol } from '@dsys/core';
import { intercept } from '@dsys/core/testing';
import { type PaxosInstance, type PaxosTypes, paxos } from '../src/index.js';

/** Broken: an acceptor that comes back has forgotten what it promised, and knows its votes alone. */
export function forgetful(of: PaxosInstance): Protocol<PaxosTypes> {
  const protocol = paxos(of);
  return {
    ...protocol,
    recover(options, recovery, records, now) {
      const promiseKind = 2;
      return protocol.recover(
        options,
        recovery,
        records.filter(({ bytes }) => bytes[1] !== promiseKind),
        now,
      );
    },
  };
}

/** Broken: a node takes every write for durable at once. */
export const hasty = (of: PaxosInstance): Protocol<PaxosTypes> =>
  intercept(paxos(of), {
    step(core, input, now) {
      if (input.type === 'persisted') return [];
      const outputs = core.step(input, now);
      const written = outputs.findLast((output) => output.type === 'persist');
      if (written?.type !== 'persist') return outputs;
      return [...outputs, ...core.step({ type: 'persisted', id: written.id, position: 0 }, now)];
    },
  });

/** Broken: a proposer that has a quorum's promises proposes its own value, whatever they report. */
export function selfish(of: PaxosInstance): Protocol<PaxosTypes> {
  const protocol = paxos(of);
  return {
    ...protocol,
    decodeMessage(bytes) {
      const message = protocol.decodeMessage(bytes);
      return message.type === 'promise' ? { ...message, vote: null } : message;
    },
  };
}
