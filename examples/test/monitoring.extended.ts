import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { openKv } from '@dsys/kv';
import { describeWith, newFolder, PROMTOOL, pathOf } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import { expect, onTestFinished, test } from 'vitest';

const RULES = fileURLToPath(new URL('../monitoring/alerts.yml', import.meta.url));
const GUIDE = new URL('../../apps/docs/guide/monitoring.md', import.meta.url);

describeWith([PROMTOOL], 'monitoring', () => {
  const promtool = (args: string[], input = '') => execFileSync(pathOf(PROMTOOL), args, { input, encoding: 'utf8' });

  test('promtool accepts the alert rules', () => {
    expect(promtool(['check', 'rules', RULES])).toContain('SUCCESS');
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
    // These members have neither certificates nor clients. `every-service.extended.ts` in tests/cluster has both.
    for (const name of readFileSync(GUIDE, 'utf8').match(/dsys(?!\.client|\.certificate)(?:\.\w+){2,}/g)!)
      expect(page).toContain(`# TYPE ${name.replaceAll('.', '_')}`);
  });
});
