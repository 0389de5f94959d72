import { expect, test } from 'vitest';
import { Harness } from '../harness.ts';

/** Starts two views below `boundary`, and replaces the primary four times. */
function runAcross(boundary: number) {
  const harness = new Harness();
  const { ids } = harness.cluster;
  for (const id of ids) {
    const node = harness.node(id);
    node.append(harness.protocol.encodeRecords([{ type: 'view', view: boundary - 2 }]));
    Object.assign(node.disk, { boots: boundary - 2 });
    harness.restart(id);
  }
  harness.settle();

  for (let timestamp = 1; timestamp <= 4; timestamp++) {
    const primary = ids[harness.state('n1').view % ids.length]!;
    const backups = ids.filter((id) => id !== primary);
    for (const id of backups) harness.ask(id, `${timestamp}`, { timestamp });
    for (let i = 0; i < 50 && !harness.executed(backups[0]!).includes(`${timestamp}`); i++) harness.pass(1, backups);
    harness.restart(primary);
    harness.pass(5);
  }

  return ids.map((id) => ({ executed: harness.executed(id), view: harness.state(id).view - boundary }));
}

test.each([2 ** 31, 2 ** 32])('as views and boots pass %i, replicas behave like those of a new cluster', (boundary) => {
  const replicas = runAcross(boundary);
  expect(replicas).toEqual(runAcross(4));
  for (const { executed, view } of replicas) {
    expect([...new Set(executed)]).toEqual(['1', '2', '3', '4']);
    expect(view).toBeGreaterThan(0);
  }
});
