/** A start warns only of a wait that may need an operator. */
import { describe, expect, test } from 'vitest';
import { PROTOCOL_NAMES, type Scenario, scenario } from './scenario.ts';
import { IDS } from './virtual-cluster.ts';

const waitsIn = (s: Scenario, level: string) =>
  s.logs.filter((line) => line.startsWith('waiting') && line.endsWith(level));

describe.each(PROTOCOL_NAMES)('%s', (protocol) => {
  test.each([[IDS], [['n1', 'n2']]])('%s log no warning if their election takes several rounds', async (ids) => {
    const s = await scenario(protocol, { ids, isStarted: false });
    s.isolate(...ids);
    const starts = Promise.all(ids.map((id) => s.start(id)));
    await s.advance(5_000);
    s.heal();
    await s.run(starts);

    expect(waitsIn(s, 'warn')).toEqual([]);
    expect(waitsIn(s, 'info')).toContainEqual(expect.stringContaining('waiting for a leader'));
  });

  test('a member warns if the others are down', async () => {
    const s = await scenario(protocol);
    await s.run(Promise.all(IDS.map(s.crash)));
    s.startInBackground('n1');
    await s.advance(3_100);
    expect(waitsIn(s, 'warn')).toEqual([expect.stringMatching(/a leader.*n2: connection refused/)]);
  });
});
