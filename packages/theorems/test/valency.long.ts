import { explore } from '@dsys/check';
import { expect, test } from 'vitest';
import { valency } from '../src/index.ts';
import { chosen, lamportPaxos } from './lamport-paxos.ts';

test("Lamport's Paxos with three ballots has the published valencies", () => {
  const found = valency(lamportPaxos([0, 1, 2]), { decided: chosen });
  expect(found).toMatchObject({ configurations: 185_369, bivalent: 11_673, decided: 135_840, critical: 912 });
  expect(Object.fromEntries(found.univalent)).toEqual({ v: 86_848, w: 86_848 });
  expect(explore(lamportPaxos([0, 1, 2])).terminal).toBe(14_880);
});
