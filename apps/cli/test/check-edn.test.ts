import { describe, expect, test } from 'vitest';
import { dsys } from './dsys.ts';

const check = (stdin: string, ...flags: string[]) =>
  dsys(['check', '--model', 'cas-register', ...flags, '-'], { stdin });
const op = (process: number, type: string, f: string, value: string) =>
  `{:type :${type}, :f :${f}, :value ${value}, :process ${process}}`;
const call = (process: number, f: string, input: string, output = input) => [
  op(process, 'invoke', f, input),
  op(process, 'ok', f, output),
];
const NEMESIS = '{:type :info, :f :kill, :process :nemesis, :value {"n1" #{:a :b}, [1 2] #object[Thread 0x1f "t"]}}';
const history = (read: string) => [
  ...call(0, 'write', '1'),
  NEMESIS,
  ...call(1, 'cas', '[1 2]'),
  ...call(2, 'read', 'nil', read),
];

describe('dsys check with an EDN history', () => {
  test.each<[string, (events: string[]) => string]>([
    ['one event per line', (events) => events.join('\n')],
    ['a BOM, CRLF and a comment', (events) => `\ufeff; a run\r\n${events.join('\r\n')}\r\n`],
    ['a vector on one line', (events) => `[${events.join(' ')}]`],
    ['a vector on several lines', (events) => `[${events.join('\n ')}]\n`],
    ['brackets on separate lines', (events) => `[\n${events.join('\n')}\n]\n`],
    ['a list', (events) => `(${events.join('\n ')})`],
    ['pretty-printed events', (events) => events.join('\n').replaceAll(', ', ',\n ')],
    ['a vector of tagged records', (events) => `[${events.map((event) => `#my-test.core/op ${event}`).join('\n')}]`],
    ['a tagged vector', (events) => `#jepsen/history [${events.join('\n')}]`],
    ['a discarded event', (events) => `[#_${events[1]} ${events.join('\n')}]`],
    ['brackets in strings and comments', (events) => events.join('\n').replaceAll(':f ', ':error "\\"};" ; }\n :f ')],
    ['tagged records', (events) => events.map((event) => `#jepsen.history.Op${event}`).join('\n')],
  ])('reads %s, and ignores the nemesis', async (_, write) => {
    expect(await check(write(history('2')))).toMatchObject({
      code: 0,
      out: 'stdin: linearizable, 3 operations on 1 key\n',
    });
    expect(await check(write(history('1')))).toMatchObject({
      code: 1,
      out: expect.stringMatching(/process 2 +read → 1/),
    });
  });

  test('checks the keys of jepsen.independent separately', async () => {
    const writes = [...call(0, 'write', '[7 1]'), ...call(0, 'write', '[8 2]'), ...call(0, 'cas', '[8 [2 3]]')];
    const good = await check([...writes, ...call(1, 'read', '[7 nil]', '[7 1]')].join('\n'));
    expect(good).toMatchObject({ code: 0, out: expect.stringContaining('on 2 keys') });
    expect(good.err).toContain('jepsen.independent');
    expect((await check([...writes, ...call(1, 'read', '[8 nil]', '[8 2]')].join('\n'))).code).toBe(1);
  });

  test.each([
    ['fail', ':timed-out'],
    ['info', 'nil'],
    ['info', '[:error :timeout]'],
  ])('keeps the keys separate if a read completes with %s and %s', async (type, value) => {
    const events = [
      ...call(0, 'write', '[1 3]'),
      ...call(1, 'read', '[2 nil]'),
      op(1, 'invoke', 'read', '[2 nil]'),
      op(1, type, 'read', value),
    ];
    expect((await check(events.join('\n'))).code).toBe(0);
    expect((await check(events.join('\n'), '--no-independent')).code).toBe(1);
  });

  test('recognizes jepsen.independent without reads, or by a flag', async () => {
    const writes = [...call(0, 'write', '[1 3]'), ...call(0, 'write', '[2 4]')];
    expect((await check([...writes, ...call(0, 'cas', '[1 [3 5]]')].join('\n'))).code).toBe(0);
    expect((await check(writes.join('\n'))).out).toContain('on 1 key');
    expect((await check(writes.join('\n'), '--independent')).out).toContain('on 2 keys');
  });

  test.each([
    ['""', ''],
    ['""', '""'],
    ['0', '0'],
  ])('accepts a first read of %s with --initial %j, and suggests the option', async (value, initial) => {
    const text = call(0, 'read', 'nil', value).join('\n');
    expect(await check(text)).toMatchObject({ code: 1, err: expect.stringContaining(`--initial ${value}`) });
    expect((await check(text, '--initial', initial)).code).toBe(0);
  });

  test('compares sets and maps regardless of order, and large integers exactly', async () => {
    const verdict = async (written: string, read: string) =>
      (await check([...call(0, 'write', written), ...call(1, 'read', 'nil', read)].join('\n'))).code;
    expect(await verdict('{:a #{1 2} :b 5N}', '{:b 5 :a #{2 1}}')).toBe(0);
    expect(await verdict('9007199254740993N', '9007199254740992N')).toBe(1);
  });

  test.each([
    ['a read that is stale by its times', [3, 4, 1, 2], 'nil', 3, 'violation in the order of its times'],
    ['a read that overlaps the write by its times', [1, 3, 2, 4], 'nil', 0, ''],
    ['a read that is wrong in the order of the file', [3, 4, 1, 2], '1', 1, 'not in order of time'],
  ])('checks both orders of %s', async (_, times, value, code, message) => {
    const events = [...call(0, 'read', 'nil', value), ...call(1, 'write', '1')];
    const text = events.map((event, i) => event.replace('{', `{:time ${times[i]}, `)).join('\n');
    expect(await check(text)).toMatchObject({ code, err: expect.stringContaining(message) });
  });

  test('accepts times that decrease', async () => {
    const events = call(0, 'write', '1').map((event, i) => event.replace('{', `{:time ${9 - i}, `));
    expect((await check(events.join('\n'))).code).toBe(0);
  });

  test.each([
    ['a truncated last line', history('2').join('\n').slice(0, -9), 'line 7: this event is never closed'],
    ['a truncated vector', `[${history('2').join('\n')}`, 'line 1: this list of events is never closed'],
    ['a stray bracket', `${op(0, 'invoke', 'write', '1')}]`, 'line 1: an event must be an EDN map'],
    ['a value that is not a map', `${NEMESIS}\n42`, 'line 2: an event must be an EDN map'],
    ['a bad event in a vector', `[${NEMESIS}\n\n${op(0, 'done', 'read', '1')}]`, 'line 3: "type" must be'],
    ['bad EDN in a vector', `[${NEMESIS}\n${op(0, 'ok', 'read', '"\\q"')}]`, 'line 2: invalid EDN'],
    ['an unmatched completion in a vector', `[${NEMESIS}\n${op(0, 'ok', 'read', '1')}]`, '(line 2): process 0'],
    [
      'an independent read without its key',
      call(0, 'read', '[1 nil]', '3').join('\n'),
      'line 2: "value" must be a [key',
    ],
    ['deep nesting', op(0, 'invoke', 'write', '['.repeat(50_000) + ']'.repeat(50_000)), 'nested deeper'],
    ['deep nesting before the event ends', `{:value ${'['.repeat(2000)}`, 'nested deeper'],
    ['a long chain of tags before the event ends', `{:value ${'#a '.repeat(2000)}`, 'nested deeper'],
    ['only nemesis events', NEMESIS, 'no events from clients'],
  ])('rejects %s', async (_, text, message) => {
    expect(await check(text)).toMatchObject({ code: 3, err: expect.stringContaining(message) });
  });
});

test('dsys check escapes a line break that an error message quotes from the history', async () => {
  const { code, err } = await check(JSON.stringify({ process: 'p\nforged', type: 'ok', f: 'read' }));
  expect(code).toBe(3);
  expect(err).toContain('p\\u{a}forged');
});
