import { readFileSync } from 'node:fs';
import { Writable } from 'node:stream';
import { LinearizabilitySearch } from '@dsys/check';
import { POSIX, testWith } from '@dsys/machine-kit';
import { describe, expect, test, vi } from 'vitest';
import { dsys, file, missing } from './dsys.ts';

const event = (process: number, type: string, f: string, value?: unknown, key?: string): object => ({
  process,
  type,
  f,
  key,
  value,
});
const lines = (...events: object[]): string => events.map((each) => `${JSON.stringify(each)}\n`).join('');

const honest = lines(
  event(1, 'invoke', 'put', 1, 'x'),
  event(2, 'invoke', 'get', undefined, 'x'),
  event(1, 'ok', 'put', 1, 'x'),
  event(2, 'ok', 'get', 1, 'x'),
);
const stale = lines(
  event(1, 'invoke', 'put', 1, 'x'),
  event(1, 'ok', 'put', 1, 'x'),
  event(2, 'invoke', 'get', undefined, 'x'),
  event(2, 'ok', 'get', null, 'x'),
);

describe('dsys check', () => {
  test('reports a linearizable history', async () => {
    const { code, out } = await dsys(['check', file('honest.ndjson', honest)]);
    expect(code).toBe(0);
    expect(out).toMatch(/honest\.ndjson: linearizable, 2 operations on 1 key\n$/);
  });

  test('shows the operations that contradict each other', async () => {
    const { code, out } = await dsys(['check', '-'], { stdin: stale });
    expect(code).toBe(1);
    expect(out).toBe(`stdin: NOT LINEARIZABLE
  These operations of key x can’t all be true:

  process 1  put 1 → 1   ├───────┤
  process 2  get → null                  ├───────┤   can’t come next

  After “put 1” (line 1), the state of x is 1. The result of “get → null” of process 2 (line 4) contradicts that state. No other order that the operations’ times allow explains all results.
`);
  });

  test('names the lines of a counterexample in a longer history, and a value that nobody wrote', async () => {
    const read = lines(event(3, 'invoke', 'get', undefined, 'x'), event(3, 'ok', 'get', 99, 'x'));
    const { out } = await dsys(['check', '-'], { stdin: `${honest}\n${read}` });
    expect(out).toContain('process 3  get → 99 (line 7)  ├');
    expect(out).toContain('No operation wrote 99 to x, but “get → 99” of process 3 (line 7) returned it.');
  });

  test('the text and the drawing have the states of the whole history, not of the counterexample alone', async () => {
    const appends = ['a', 'b', 'c'].flatMap((value) => [event(1, 'invoke', 'append', value), event(1, 'ok', 'append')]);
    const stdin = lines(...appends, event(1, 'invoke', 'get'), event(1, 'ok', 'get', 'ab'));
    const [text, page] = (await dsys(['check', '--html', '-', '-'], { stdin })).out.split('<!doctype html>');
    expect(text).toContain('the state is abc.');
    expect(page!.match(/(?<=class="state"[^>]*>)[^<]*/g)).toEqual(['null', 'a', 'ab', 'abc']);
    expect(page).toContain('does not depend on the grey operations');
  });

  test('refuses a history that is not UTF-8, in which different values would look equal', async () => {
    const text = lines(
      event(1, 'invoke', 'put', 'é'),
      event(1, 'ok', 'put'),
      event(1, 'invoke', 'get'),
      event(1, 'ok', 'get', 'è'),
    );
    const { code, err } = await dsys(['check', file('latin1.ndjson', Buffer.from(text, 'latin1'))]);
    expect(code).toBe(3);
    expect(err).toMatch(/latin1\.ndjson:1: .* is not in UTF-8/);
  });

  test('counts an operation that timed out', async () => {
    const { out } = await dsys(['check', '-'], { stdin: lines(event(1, 'invoke', 'put', 1), event(1, 'info', 'put')) });
    expect(out).toBe('stdin: linearizable, 1 operation on 1 key\n');
  });

  test('prints the verdict first, then minimizes the counterexample within the step limit', async () => {
    const explaining = vi.spyOn(LinearizabilitySearch.prototype, 'explain');
    const written: unknown[] = [];
    const stdout = new Writable({
      write(chunk, _, done) {
        written.push([String(chunk).split('\n')[0], explaining.mock.lastCall?.[0]]);
        done();
      },
    });
    await dsys(['check', '--explain-steps', '500', '-'], { stdin: stale, stdout });
    explaining.mockRestore();
    expect(written).toEqual([
      ['stdin: NOT LINEARIZABLE', 0],
      ['  These operations of key x can’t all be true:', 500],
    ]);
  });

  test('skips minimization when it is not needed', async () => {
    const { code, out } = await dsys(['check', '--explain-steps', '0', '-'], { stdin: stale });
    expect([code, out]).toEqual([
      1,
      'stdin: NOT LINEARIZABLE\n  The 2 operations of key x can’t all be true; --explain-steps minimizes the counterexample.\n',
    ]);
  });

  test('--html writes a self-contained file', async () => {
    const out = file('verdict.html', '');
    const [good, bad] = [file('a.ndjson', honest), file('b.ndjson', stale)];
    const { code, err } = await dsys(['check', '--html', out, good, bad]);
    expect(code).toBe(1);
    expect(err).toContain(`the drawing is in ${out}`);
    const html = readFileSync(out, 'utf8');
    expect(html).toContain("default-src 'none'");
    expect(html).not.toMatch(/https?:|<link|src=/);
    expect(html.match(/<svg/g)).toHaveLength(2);
    expect(html).toContain('takes effect as number 2');
    expect(html).toContain(
      'After “put 1” (line 1), the state of x is 1. The result of “get → null” of process 2 (line 4) contradicts',
    );
  });

  testWith([POSIX], '--html escapes markup in a file name', async () => {
    const out = file('escaped.html', '');
    await dsys(['check', '--html', out, file('b<i>.ndjson', stale)]);
    const html = readFileSync(out, 'utf8');
    expect(html).toContain('.ndjson');
    expect(html).not.toContain('<i>');
  });

  test('draws only the counterexample of a long history', async () => {
    const many = Array.from({ length: 400 }, (_, i) => [
      event(1, 'invoke', 'put', i, `k${i}`),
      event(1, 'ok', 'put', i, `k${i}`),
    ]).flat();
    const out = file('long.html', '');
    expect((await dsys(['check', '--html', out, '-'], { stdin: lines(...many) })).code).toBe(0);
    expect(readFileSync(out, 'utf8')).not.toContain('<svg');
    expect((await dsys(['check', '--html', out, '-'], { stdin: lines(...many) + stale })).code).toBe(1);
    expect(readFileSync(out, 'utf8').match(/class="line-bar/g)).toHaveLength(2);
  });

  test('--json reports the same verdict', async () => {
    const { code, out } = await dsys(['check', '--json', '-'], { stdin: stale });
    expect(code).toBe(1);
    expect(JSON.parse(out)).toMatchObject({
      kind: 'dsys-check-verdict',
      version: 1,
      file: 'stdin',
      model: 'kv',
      verdict: 'illegal',
      key: 'x',
      operations: [
        { id: 0, f: 'put', input: 1 },
        { id: 1, f: 'get', output: null },
      ],
      prefix: [0],
      refused: [1],
      isMinimal: true,
    });
  });

  test('exits with the highest code of all files', async () => {
    const [good, bad] = [file('good.ndjson', honest), file('bad.ndjson', stale)];
    expect((await dsys(['check', good, bad, good])).code).toBe(1);
    const again = [event(1, 'invoke', 'put', 1, 'x'), event(1, 'ok', 'put', 1, 'x')];
    const alike = file('alike.ndjson', lines(...again, ...again)); // Equal writes are searched for, not sorted.
    const undecided = await dsys(['check', '--steps', '1', alike, good]);
    expect(undecided).toMatchObject({
      code: 2,
      out: expect.stringContaining('undecided after 1 steps, 1 key left: x'),
    });
    expect((await dsys(['check', good, missing('x.ndjson')])).code).toBe(3);
  });

  test.each([
    ['no JSON', 'nonsense\n', /stdin: line 1: not JSON/],
    ['a history that was never written', '\n', /stdin: the file contains no events/],
    [
      'an answer before its call',
      lines(event(1, 'ok', 'get', 1)),
      /stdin: event 0 \(line 1\): process 1 has a completion without a pending invocation/,
    ],
    [
      'a value that is nested too deep to be walked through',
      `${lines(event(1, 'invoke', 'get'))}\n{"process":2,"type":"invoke","f":"put","value":${'['.repeat(100_000)}${']'.repeat(100_000)}}`,
      /stdin: line 3: "value" is nested deeper than 1000 levels/,
    ],
    [
      'what the model does not have',
      lines(event(1, 'invoke', 'push', 1), event(1, 'ok', 'push')),
      /stdin: line 1: model "kv" .* Check --model/s,
    ],
  ])('rejects %s with its location', async (_what, text, message) => {
    const { code, err } = await dsys(['check', '-'], { stdin: text });
    expect(code).toBe(3);
    expect(err).toMatch(message);
  });

  test('escapes control characters in process names', async () => {
    const stdin = stale.replaceAll('"process":2', '"process":"\\u001b[2J"');
    const { code, out } = await dsys('check -', { stdin });
    expect(code).toBe(1);
    expect(out).toContain('process \\u{1b}[2J  get');
  });

  test('rejects an unknown model', async () => {
    const history = lines(
      event(1, 'invoke', 'enqueue', 1),
      event(1, 'ok', 'enqueue'),
      event(1, 'invoke', 'dequeue'),
      event(1, 'ok', 'dequeue', 1),
    );
    expect((await dsys(['check', '--model', 'queue', '-'], { stdin: history })).code).toBe(0);
    expect((await dsys(['check', '--model', 'stack', '-'], { stdin: history })).code).toBe(2);
  });

  test('stops on Ctrl-C', async () => {
    expect((await dsys(['check', '-'], { stdin: honest, signal: AbortSignal.abort() })).code).toBe(130);
  });

  test('--help has examples, and every example runs as far as its files', async () => {
    const { code, out } = await dsys('check --help');
    expect(code).toBe(0);
    const calls = out.split('\n').flatMap((line) => /^ {2}dsys (.*)$/.exec(line)?.[1] ?? []);
    expect(calls).toHaveLength(5);
    for (const call of calls) expect((await dsys(call)).code).toBe(3);
  });
});

describe('a long counterexample', () => {
  const call = (process: number, f: string): string =>
    lines(event(process, 'invoke', f), event(process, 'ok', f, true));
  const rounds = (call(1, 'acquire') + call(1, 'release')).repeat(200);
  const twoHolders = rounds + call(2, 'acquire') + call(3, 'acquire') + rounds;
  const check = (stdin: string, ...flags: string[]) =>
    dsys(['check', '--model', 'lock', '--explain-steps', '1', ...flags, '-'], { stdin });

  test('is printed as an excerpt that ends with the contradiction', async () => {
    const { out } = await check(twoHolders);
    expect(out.length).toBeLessThan(1_500);
    expect(out).toMatch(
      /process 2 {2}acquire.*┤\n {2}process 3 {2}acquire.*can’t come next\n {2}… and 392 other operations/,
    );
    expect(out).toMatch(/After 391 other operations, .* and “acquire” \(line 802\), the state is held by 2\./);
  });

  test('is complete in JSON', async () => {
    const { operations, prefix, refused } = JSON.parse((await check(twoHolders, '--json')).out);
    expect([operations.length, prefix.length, refused]).toEqual([402, 401, [401]]);
  });

  test('is summarized in HTML', async () => {
    const { out } = await check(twoHolders, '--html', '-');
    expect(out.length).toBeLessThan(20_000);
    expect(out).toMatch(
      /After 391 other operations, .{0,300} is held by 2\. The result of “acquire” of process 3 \(line 804\) contradicts/,
    );
  });

  test('stays short if hundreds of concurrent operations are refused', async () => {
    const all = (type: string): string =>
      lines(...Array.from({ length: 400 }, (_, i) => event(2 + i, type, 'acquire')));
    const { out } = await check(call(1, 'acquire') + all('invoke') + all('ok'), '--html', '-');
    expect(out.length).toBeLessThan(20_000);
    expect(out).toContain('process 1  acquire');
    expect(out).toContain('and 390 other operations contradict');
  });
});
