import { describe, expect, test } from 'vitest';
import { PROTOCOL_NAMES, type Scenario, scenario } from './scenario.ts';

const linesOf = (s: Scenario, message: string, node: string) =>
  s.logs
    .filter((line) => line.startsWith(message))
    .map((line) => JSON.parse(line.slice(message.length, line.lastIndexOf(' '))))
    .filter((fields) => fields.node === node);

const metricsOf = (s: Scenario, id: string) =>
  Object.fromEntries(
    Array.from(
      s
        .member(id)
        .metricsText()
        .matchAll(/^(dsys.*) (\S+)$/gm),
      ([, name, value]) => [name, Number(value)],
    ),
  );

describe.each(PROTOCOL_NAMES)('logs and metrics on %s', (protocol) => {
  test('a failover is logged and counted, with the old and the new leader', async () => {
    const s = await scenario(protocol);
    const [previous, survivor] = [s.leader(), s.followers()[0]!];
    const before = metricsOf(s, survivor).dsys_service_leader_changes_total;
    await s.run(s.crash(previous));
    await s.run(s.member(survivor).call.add(1));
    expect(linesOf(s, 'lost the leader', s.leader())).toMatchObject([{ previous }]);
    expect(linesOf(s, 'a leader was elected', survivor).at(-1)).toMatchObject({ previous, leader: s.leader() });
    expect(metricsOf(s, survivor).dsys_service_leader_changes_total).toBe(before + 1);
    expect(metricsOf(s, s.leader())).toMatchObject({
      dsys_service_is_leader: 1,
      dsys_service_has_leader: 1,
      dsys_service_ready: 1,
    });
  });

  test('each step of a membership change is logged once, and not again after a restart', async () => {
    const s = await scenario(protocol);
    await s.run(s.member('n1').members.add('n4', 'n4'));
    await s.run(s.start('n4'));
    await s.run(s.member('n1').members.remove('n4'));
    await s.advance(300);
    await s.run(s.start('n1'));
    const steps = linesOf(s, 'the membership changed', 'n1').map(({ member, state }) => `${member} ${state}`);
    expect(steps).toEqual(['n4 invited', 'n4 joining', 'n4 voter', 'n4 leaving', 'n4 removed']);
  });

  test('calls of members and clients are counted by name and error code, and so are snapshots', async () => {
    const s = await scenario(protocol, { ids: ['n1'] });
    for (const { call, query } of [s.member('n1'), await s.connect()])
      await s.run(Promise.allSettled([call.add(1), call.addThenThrow(), query.count(), query.missing()]));
    s.member('n1').node.takeSnapshot();
    await s.advance(200);
    const metrics = metricsOf(s, 'n1');
    expect(metrics).toMatchObject({
      'dsys_service_command_duration_seconds_count{command="add"}': 2,
      'dsys_service_query_duration_seconds_count{query="count"}': 2,
      'dsys_node_snapshot_duration_seconds_count{operation="write"}': 1,
    });
    expect(Object.entries(metrics).filter(([name]) => name.includes('errors'))).toEqual([
      ['dsys_service_command_errors_total{command="addThenThrow",code="command-failed"}', 2],
      ['dsys_service_query_errors_total{query="missing",code="unsupported-command"}', 2],
    ]);
    expect(linesOf(s, 'wrote a snapshot', 'n1')).toHaveLength(1);
  });
});

test.each(PROTOCOL_NAMES)('every log line of a member on %s names its cluster', async (protocol) => {
  const s = await scenario(protocol, { name: 'tickets' });
  await s.run(s.member(s.leader()).close());
  expect(s.logs.length).toBeGreaterThan(3);
  expect(s.logs.filter((line) => !line.includes('"cluster":"tickets"'))).toEqual([]);
});
