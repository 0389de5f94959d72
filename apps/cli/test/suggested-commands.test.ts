import { expect, test } from 'vitest';
import { Change } from '../src/commands/log/target.ts';
import { operands } from '../src/commands/quorum/store.ts';

test('a suggested command quotes the member IDs that a shell would interpret', () => {
  const voters = ['rack $1', 'n2'].map((id) => ({ id, incarnation: 1, address: '127.0.0.1:7000' }));
  const change = new Change({ voters, learners: [] }, 'raft');
  const hinting = (text: string) => expect.objectContaining({ hint: expect.stringContaining(text) });

  expect(() => change.add([{ ...voters[0], incarnation: 2 }], 'voters')).toThrow(
    hinting("dsys raft replace 'rack $1' 'rack $1'=ADDRESS"),
  );
  expect(() => change.replace('rack $1', 'n2=127.0.0.1:7000')).toThrow(hinting("dsys raft remove 'rack $1'"));
  expect(operands(['n1', "it's"])).toBe("n1 'it'\\''s'");
});

test('removing an unknown ID suggests no other member, and says how to cancel an invitation', () => {
  const voters = ['n1', 'n2'].map((id) => ({ id, incarnation: 1, address: `${id}:7000` }));
  const change = new Change({ voters, learners: [] }, 'raft');
  const hint = 'dsys raft members lists all members. To cancel an invitation, call members.remove(id) in the service.';

  expect(() => change.remove(['n9'])).toThrow(expect.objectContaining({ hint }));
  expect(() => change.replace('n9', 'n3=n3:7000')).toThrow(expect.objectContaining({ hint }));
});
