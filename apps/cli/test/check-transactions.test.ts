import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { dsys } from './dsys.ts';

const check = (stdin: string, ...flags: string[]) =>
  dsys(['check', '--model', 'list-append', ...flags, '-'], { stdin });
const EDN = readFileSync(new URL('fixtures/skew.edn', import.meta.url), 'utf8');
const writeSkew = (x = 'x') =>
  ['invoke', 'ok'].flatMap((type) => [
    {
      process: 1,
      type,
      f: 'txn',
      value: [
        ['r', x, null],
        ['append', 'y', 1],
      ],
    },
    {
      process: 2,
      type,
      f: 'txn',
      value: [
        ['r', 'y', null],
        ['append', x, 2],
      ],
    },
  ]);

describe('dsys check --model list-append', () => {
  test.each([
    ['EDN', EDN],
    [
      'NDJSON',
      writeSkew()
        .map((event) => JSON.stringify(event))
        .join('\n'),
    ],
    ['a JSON array', JSON.stringify(writeSkew())],
    [
      'pretty-printed JSON with a BOM and CRLF',
      `\ufeff${JSON.stringify(writeSkew(), null, 2).replaceAll('\n', '\r\n')}`,
    ],
    ['JSON without "f"', JSON.stringify(writeSkew().map(({ f: _, ...event }) => event))],
  ])('explains write skew in %s, which snapshot isolation allows', async (_, text) => {
    expect(await check(text)).toMatchObject({
      code: 1,
      out: expect.stringContaining('G2-item: write skew\n    T0 (process 1): read x → []; append 1 to y\n'),
    });
    expect(await check(text, '--level', 'snapshot-isolation')).toMatchObject({
      code: 0,
      out: 'stdin: snapshot isolation, 2 transactions committed, 0 failed, 0 unknown\n',
    });
  });

  test('--json has the cycle', async () => {
    expect(JSON.parse((await check(EDN, '--json')).out)).toMatchObject({
      kind: 'dsys-check-verdict',
      verdict: 'illegal',
      level: 'strict-serializable',
      anomalies: [{ name: 'G2-item', cycle: [{ from: 0, to: 1, kind: 'rw', key: 'x' }, { key: 'y' }] }],
    });
  });

  test('--html draws each edge, and keys stay text in the page and the terminal', async () => {
    const { out } = await check(JSON.stringify(writeSkew('<img>\u009b')), '--html', '-');
    const [text, page] = out.split('<!doctype html>');
    expect(text).not.toContain('\u009b');
    expect(page).not.toContain('<img>');
    expect(page!.match(/class="dependency rw"/g)).toHaveLength(2);
  });

  test('a lost write is a violation by default, and a warning at a level that allows it', async () => {
    const events = [':append 1 1', ':append 1 2', ':r 1 [2]'].map(
      (operation) => `{:type :invoke :value [[${operation}]]} {:type :ok :value [[${operation}]]}`,
    );
    expect(await check(events.join('\n'))).toMatchObject({
      code: 1,
      out: expect.stringMatching(/NOT STRICT SERIALIZABLE.*lost-write.*Only strict .* --level serializable/s),
    });
    expect(await check(events.join('\n'), '--level', 'serializable')).toMatchObject({
      code: 0,
      out: expect.stringContaining('writes were lost'),
    });
  });

  test('names the line of an operation from another workload', async () => {
    expect(await check(`; registers\n${EDN.replaceAll(':append', ':w')}`)).toMatchObject({
      code: 3,
      err: expect.stringContaining('(line 2): value[1] must be ["append", key, element]'),
    });
  });

  test.each(['--level serializable', '--model queue --initial 0', '--model list-append --independent'])(
    'rejects %s',
    async (flags) => {
      expect(await dsys(`check ${flags} -`)).toMatchObject({ code: 2, err: expect.stringContaining('does not apply') });
    },
  );
});

// Elle's histories are not part of this repository. See "Third-party test files" in tests/README.md.
const vectors = process.env['DSYS_VECTORS'];
if (vectors !== undefined)
  test.each([
    ['paper-example.edn', 'serializable', ['G-single']],
    ['paper-example.edn', 'snapshot-isolation', ['G-single']],
    ['si-without-g-single.edn', 'serializable', ['G2-item']],
    ['si-without-g-single.edn', 'snapshot-isolation', []],
  ])("Elle's %s at %s has the anomalies %j", async (file, level, names) => {
    const { out } = await check(readFileSync(join(vectors, 'elle', file), 'utf8'), '--level', level, '--json');
    expect(JSON.parse(out)).toMatchObject({
      verdict: names.length > 0 ? 'illegal' : 'ok',
      anomalies: names.map((name) => ({ name })),
    });
  });
