/** The stall that the guide "Troubleshooting" describes, with its health codes and remedies. */
import { describe, expect, test } from 'vitest';
import { PROTOCOL_NAMES, scenario } from './scenario.ts';

describe.each(PROTOCOL_NAMES)('a leader on %s that reaches a majority only with a faulty disk', (protocol) => {
  test.each([
    ['full', 'disk-full', 'that member'],
    ['full', 'disk-full', 'the leader'],
    ['hung', 'disk-hangs', 'that member'],
    ['hung', 'disk-hangs', 'the leader'],
  ])('if the disk is %s, its member reports %s, and writes resume once %s is stopped', async (disk, code, stopped) => {
    const s = await scenario(protocol, { ids: ['n1', 'n2', 'n3', 'n4', 'n5'] });
    const leader = s.leader();
    const [faulty, healthy, ...cutOff] = s.followers();
    s.faults.isLost = ({ from, to }) => [from, to].includes(leader) && cutOff.some((id) => id === from || id === to);
    if (disk === 'full') {
      s.storage(faulty).disk.setFull(true);
    } else {
      s.storage(faulty).hang();
    }

    await expect(s.run(s.member(healthy).call.add(0))).rejects.toMatchObject({ name: 'OutcomeUnknown' });
    const reasons = [leader, faulty, healthy, ...cutOff].map((id) => s.health(id).reasons.map((each) => each.code));
    expect(reasons).toEqual([['not-committing'], [code], [], ['no-leader'], ['no-leader']]);

    await s.run(s.crash(stopped === 'the leader' ? leader : faulty));
    expect(await s.run(s.member(healthy).call.add(1))).toBe(1);
  });
});
