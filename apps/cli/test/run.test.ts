import { readFileSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { describe, expect, test } from 'vitest';
import { dsys, file, missing } from './dsys.ts';

const event = (at: number, node: string, type: string, more: object = {}): object => ({
  at,
  node,
  type,
  peers: [],
  text: '',
  state: null,
  clock: null,
  ...more,
});
const trace = [
  event(0, 'n1', 'start', { clock: { n1: 1 }, state: 'waiting' }),
  event(0, 'n2', 'start', { clock: { n2: 1 } }),
  event(150_000, 'n1', 'timeout', { clock: { n1: 2 }, state: 'asking <1>' }),
  event(150_000, 'n1', 'send', { clock: { n1: 3 }, peers: ['n2'], text: 'ask 1' }),
  event(152_000, 'n2', 'receive', { clock: { n1: 3, n2: 2 }, peers: ['n1'], text: 'ask 1' }),
  event(160_000, 'n2', 'crash'),
];
const broken = event(161_000, 'n2', 'broken', { text: 'one is elected: there are two' });
const run = { version: 1, system: 'votes', seed: 7, actions: [], trace: [...trace, broken] };

/** Written by release 0.11.10. */
const FROZEN = readFileSync(new URL('../../../packages/sim/test/vectors/run-v1.json', import.meta.url), 'utf8');
const untraced = { ...JSON.parse(FROZEN), trace: undefined };

describe('dsys trace', () => {
  test('shows the stored trace of a run of version 1', async () => {
    const { code, out } = await dsys(['trace', '--json', '-'], { stdin: FROZEN });
    expect([code, JSON.parse(out).events]).toEqual([0, JSON.parse(FROZEN).trace]);
  });

  test('lists the actions of a run without a trace, and says how to get its events', async () => {
    const stdin = JSON.stringify(untraced);
    const { code, out, err } = await dsys(['trace', '-'], { stdin });
    expect(code).toBe(0);
    expect(
      out
        .trimEnd()
        .split('\n')
        .map((line) => line.slice(13)),
    ).toEqual(untraced.actions.map(([, id]) => id));
    expect(err).toContain('call traceOf(system, run)');

    const json = JSON.parse((await dsys(['trace', '--json', '--last', '2', '-'], { stdin })).out);
    expect(json).toMatchObject({ events: null, actions: untraced.actions.slice(-2), release: null, broken: null });
    const drawn = await dsys(['trace', '--html', file('untraced.html', ''), '-'], { stdin });
    expect(drawn).toMatchObject({ code: 3, err: expect.stringContaining('has no trace, so it cannot be drawn') });
  });

  test('exits with 1 for the violation of a run without a trace', async () => {
    const stdin = JSON.stringify({ ...untraced, violation: { invariant: 'one is elected', detail: 'two' } });
    const { code, out } = await dsys(['trace', '-'], { stdin });
    expect([code, out.split('\n').at(-2)]).toEqual([1, 'Violated: one is elected: two']);
  });

  test('says in a drawing that a trace with a mismatch is not the recorded run', async () => {
    const mismatch = event(161_000, 'n2', 'mismatch', { text: 'actions[4] no longer applies: timeout n2' });
    const html = file('mismatch.html', '');
    await dsys(['trace', '--html', html, '-'], { stdin: JSON.stringify([...trace, mismatch]) });
    expect(readFileSync(html, 'utf8')).toContain('This trace is not the recorded run: actions[4] no longer applies');
  });

  test('accepts a bare trace, as an array or one event per line', async () => {
    const lines = trace.map((each) => `${JSON.stringify(each)}\n`).join('');
    const asLines = await dsys(['trace', '-'], { stdin: lines });
    expect(asLines).toMatchObject({ code: 0, out: (await dsys(['trace', '-'], { stdin: JSON.stringify(trace) })).out });
    expect((await dsys(['trace', '-', '--last', '2', '--clocks'], { stdin: lines })).out.split('\n')).toHaveLength(3);
  });

  test('--json reports the same run', async () => {
    const { code, out } = await dsys(['trace', '--json', '-'], { stdin: JSON.stringify(run) });
    expect(code).toBe(1);
    expect(JSON.parse(out)).toMatchObject({
      kind: 'dsys-run',
      system: 'votes',
      seed: 7,
      broken: 'one is elected: there are two',
    });
  });

  test('describes a built-in invariant in text and HTML, and keeps its saved name in JSON', async () => {
    const text = 'no node fails of itself: n2: a bug';
    const stdin = JSON.stringify({ ...run, trace: [...trace, { ...broken, text }] });
    const html = file('built-in.html', '');
    await dsys(['trace', '--html', html, '-'], { stdin });
    for (const shown of [(await dsys(['trace', '-'], { stdin })).out, readFileSync(html, 'utf8')]) {
      expect(shown).toContain('no node stops with an uncaught error: n2: a bug');
      expect(shown).not.toContain('fails of itself');
    }
    expect(JSON.parse((await dsys(['trace', '--json', '-'], { stdin })).out).broken).toBe(text);
  });

  test('--html writes a self-contained file', async () => {
    const out = file('run.html', '');
    const { code, err } = await dsys(['trace', '--html', out, '-'], { stdin: JSON.stringify(run) });
    expect(code).toBe(1);
    expect(err).toContain(`the drawing is in ${out}`);
    const html = readFileSync(out, 'utf8');
    expect(html).toContain("default-src 'none'");
    expect(html).not.toMatch(/https?:|<link|src=/);
    expect(html).toContain('asking &lt;1&gt;');
    expect(html.match(/class="seq-arrow"/g)).toHaveLength(1);
    expect(html).toContain('class="down"');
  });

  test.each([
    ['a run with a malformed action', JSON.stringify({ ...untraced, actions: [[0, 'boom']] }), /run\.actions\[0\]/],
    ['another file', '{"a":1}', /neither a saved run nor a trace/],
    ['no JSON', '{"at":0}\nnonsense', /stdin:2: not JSON/],
    ['a file that was never written', '', /stdin is empty/],
    ['an event without a node', JSON.stringify([{ at: 0 }]), /event 1: "node" must be a string/],
  ])('rejects %s with its location', async (_what, stdin, message) => {
    const { code, err } = await dsys(['trace', '-'], { stdin });
    expect(code).toBe(3);
    expect(err).toMatch(message);
  });

  test('escapes control characters', async () => {
    const clearing = '\u001b[2J';
    const stdin = JSON.stringify([event(0, `n${clearing}`, 'start', { text: clearing })]);
    expect((await dsys('trace -', { stdin, isTTY: true })).out).toContain('n\\u{1b}[2J');
    for (const [call, given] of [
      ['trace -', stdin],
      ['trace -', clearing],
      ['check -', clearing],
    ]) {
      const { out, err } = await dsys(call!, { stdin: given!, isTTY: true });
      expect(out + err).not.toContain('\u001b');
    }
  });

  test('replaces a drawing atomically', async () => {
    const path = file('again.html', 'the one before');
    const reader = await open(path);
    await dsys(['trace', '--html', path, '-'], { stdin: JSON.stringify(trace) });
    expect(await reader.readFile('utf8')).toBe('the one before');
    await reader.close();
  });

  test('reports an unwritable file', async () => {
    const { code, err } = await dsys(['trace', '--html', missing('out.html'), '-'], { stdin: JSON.stringify(trace) });
    expect(code).toBe(3);
    expect(err).toContain("can't be written");
  });
});
