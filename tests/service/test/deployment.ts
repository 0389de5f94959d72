import { expect } from 'vitest';
import { first } from './ledger.ts';
import { scenario } from './scenario.ts';
import { IDS } from './virtual-cluster.ts';

export const MANUAL = { activation: 'manual' };

/** Matches a call that was rejected with this text in its message. */
export const unsupported = (text: string) => ({
  name: 'NotApplied',
  code: 'unsupported-command',
  message: expect.stringContaining(text),
});

/** Matches the refusal of a member, with this text in its message. */
export const refusal = (text: string) => ({ code: 'unsupported-version', message: expect.stringContaining(text) });

/** Starts a scenario with the first release of `ledger.ts`. */
export async function deployment(protocol: Parameters<typeof scenario>[0], options: object = {}) {
  const s = await scenario(protocol, { ...first, ...options });
  return {
    ...s,
    /** Restarts members one at a time. */
    async deploy(definition: object, ids = IDS) {
      for (const id of ids) await s.run(s.start(id, { ...definition }));
    },
    deposit: (cents: number, via = 'n1') => s.run(s.member(via).as(first).call.deposit(cents)),
    /** Returns a member's status once it is up to date. */
    async release(via = 'n1') {
      await s.run(s.member(via).members.list());
      return s.member(via).status().release!;
    },
    async snapshot(ids = IDS) {
      await s.advance(100);
      for (const id of ids) s.member(id).node.takeSnapshot();
      await s.advance(100);
    },
  };
}
