/** Each kind of event wakes the background tasks of a member that has been idle. */
import { describe, expect, test } from 'vitest';
import { PROTOCOL_NAMES, scenario } from './scenario.ts';

describe.each(PROTOCOL_NAMES)('%s', (protocol) => {
  test.each([
    ['a call', false],
    ['the return of a missing directory', true],
  ])('a state check follows %s', async (_, isMissing) => {
    const s = await scenario(protocol, { ids: ['n1'], checkIntervalMs: 2_000 });
    const { machine } = s.replica('n1');
    await s.advance(500);
    await s.run(s.member('n1').call.add(1));
    if (isMissing) {
      s.storage('n1').setMissing(true);
      await s.advance(3_000);
      s.storage('n1').setMissing(false);
    }
    expect(machine.registry.checkIndex).toBeLessThan(machine.commandIndex);

    await s.advance(2_000);
    expect(machine.registry.checkIndex).toBeGreaterThan(machine.commandIndex);
  });

  test('the registry follows a configuration change that bypasses it', async () => {
    const s = await scenario(protocol);
    await s.advance(500);
    const { node, registry } = s.replica(s.leader());
    const voters = node.status().members.voters.filter(({ id }) => id !== s.followers()[0]);
    await s.run(node.changeMembers({ voters, learners: [] }));

    await s.advance(500);
    expect(registry().members).toHaveLength(2);
  });
});
