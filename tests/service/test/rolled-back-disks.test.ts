/** A majority of the members starts from old copies of its disks, which the fault model excludes. */
import { expect, test } from 'vitest';
import { PROTOCOL_NAMES, scenario } from './scenario.ts';

test.each(PROTOCOL_NAMES)('%s: a member whose committed entry the new leader lacks stays stopped', async (protocol) => {
  const s = await scenario(protocol);
  const [intact, others] = [s.leader(), s.followers()];
  const startOthers = () => s.run(Promise.all(others.map((id) => s.start(id))));
  await s.run(s.member(intact).call.add(1));
  await s.run(Promise.all(others.map(s.crash)));
  const rollBacks = others.map((id) => s.copyDisk(id));
  await startOthers();
  await s.run(s.member(intact).call.add(1));

  s.isolate(intact);
  for (const rollBack of rollBacks) await rollBack();
  await startOthers();
  expect(await s.run(s.member(others[0]!).call.add(10))).toBe(11);

  s.heal();
  await s.until(() => !s.health(intact).live);
  const error = s.logs.find((line) => line.startsWith('the node has stopped'));
  expect(error).toMatch(new RegExp(`The leader n\\d lacks .* \\d+, which ${intact} (has committed|knows)`));
  const command = `dsys ${protocol === 'Raft' ? 'raft' : 'paxos'} recover-from-survivor`;
  expect(s.logs.filter((line) => line.includes(command))).toHaveLength(1);
  expect(error).not.toContain('restart the node');

  await expect(s.run(s.start(intact))).rejects.toMatchObject({ name: 'SafetyViolation' });
});
