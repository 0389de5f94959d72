/** Protocol variants with one injected bug each, which model checking and simulation must detect. */
import type { Protocol } from '@dsys/core';
import { intercept } from '@dsys/core/testing';
import { type PaxosInstance, type PaxosTypes, paxos } from '../src/index.ts';

/** Injected bug: a restarted acceptor recovers its votes but not its promises. */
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

/** Injected bug: a node treats every write as durable immediately. */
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

/** Injected bug: a proposer ignores the reported votes and proposes its own value. */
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
