import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { openKv } from '@dsys/kv';
import { describeWith, newFolder, PROMTOOL, pathOf } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import { expect, onTestFinished, test } from 'vitest';

const RULES = fileURLToPath(new URL('../services/monitoring/alerts.yml', import.meta.url));
const GUIDE = new URL('../../apps/docs/guide/monitoring.md', import.meta.url);

describeWith([PROMTOOL], 'monitoring', () => {
  const promtool = (args: string[], input = '') => execFileSync(pathOf(PROMTOOL), args, { input, encoding: 'utf8' });

  test('promtool accepts the alert rules', () => {
    expect(promtool(['check', 'rules', RULES])).toContain('SUCCESS');
  });

  test('a member that is stuck starting raises an alert, and a job whose series gained dsys_cluster does not', () => {
    const input_series = Object.entries({
      dsys_service_leader_changes_total: '0x30',
      'dsys_kv_job_last_success{name="a"}': '1',
      'dsys_kv_job_last_success{name="a",dsys_cluster="shop"}': '1+3600x30',
      'dsys_kv_job_runs_total{name="a",dsys_cluster="shop"}': '1+1x30',
    }).map(([series, values]) => ({ series, values }));
    const exp_samples = [{ labels: '{alertname="DsysNotReady"}', value: 1 }];
    const promql_expr_test = [{ expr: 'count by (alertname) (ALERTS)', eval_time: '28h', exp_samples }];
    const tests = [{ interval: '1h', input_series, promql_expr_test }];
    const file = join(newFolder('rules-'), 'test.yml');
    writeFileSync(file, JSON.stringify({ rule_files: [RULES], evaluation_interval: '1h', tests }));
    expect(promtool(['test', 'rules', file])).toContain('SUCCESS');
  });

  test('the admin API serves valid metrics, including all that the rules and the guide name', async () => {
    const [n1, admin] = [`127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`];
    const dir = await newFolder('monitoring-');
    const kv = await openKv({
      name: 'test',
      id: 'n1',
      members: { n1 },
      create: 'if-all-empty',
      dir,
      admin,
      quotaBytes: 2_048,
    });
    onTestFinished(() => kv.close());
    await kv.put('small', 'x'.repeat(1_000));
    await expect(kv.put('large', 'x'.repeat(1_000))).rejects.toMatchObject({ code: 'quota-exceeded' });
    const page = await (await fetch(`http://${admin}/metrics`)).text();
    promtool(['check', 'metrics'], page);
    expect(page).toContain('dsys_service_warning{code="quota-exceeded"} 1');
    for (const name of readFileSync(RULES, 'utf8').match(/dsys_(?!cluster)\w+/g)!)
      expect(page).toMatch(new RegExp(`# TYPE ${name.replace(/_bucket$/, '')}(_seconds|_bytes)? `));
    // This member has no certificates, clients or `commands`. Other tests cover their metrics.
    for (const name of readFileSync(GUIDE, 'utf8').match(
      /dsys(?!\.client|\.certificate|\.service\.excluded)(?:\.\w+){2,}/g,
    )!)
      expect(page).toContain(`# TYPE ${name.replaceAll('.', '_')}`);
  });
});
