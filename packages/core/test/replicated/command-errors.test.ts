/** What a caller gets from a command or query that throws, and which errors stop the member instead. */
import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { CommandRunner } from '../../src/replicated/command-runner.ts';
import { handlersOf } from '../../src/replicated/definition.ts';
import { decodeCallResult, encodeThrown, RESULT_KIND } from '../../src/replicated/log-format.ts';

const OVERFLOW = 'Maximum call stack size exceeded';

/** Results have at most 4 bytes. */
function runnerOf(handler: () => unknown) {
  const runner = new CommandRunner(handlersOf({ state: {}, commands: { handler }, queries: { handler } }), 4);
  const call = { name: 'handler', signature: 1, args: [] };
  return {
    command: () => runner.run(call, 1, { index: 7, release: { stateVersion: 1 } } as never, 1),
    query: (name = 'handler') => runner.query({ ...call, name }, 1),
  };
}
const throwing = (thrown: unknown) =>
  runnerOf(() => {
    throw thrown;
  });

test.each([
  ['sold out', 'Error', 'sold out'],
  [null, 'Error', 'a value that is not an Error was thrown'],
  [{ name: 1, message: 'odd', code: 2 }, 'Error', 'odd'],
  [new Error(OVERFLOW), 'Error', OVERFLOW],
])('throwing %j is a result', (thrown, name, message) => {
  expect(throwing(thrown).command()).toEqual(encodeThrown({ name, message, code: null }));
});

test.each([
  ['a subclass', Object.assign(new RangeError(OVERFLOW), { name: 'Renamed' })],
  ['another realm', runInNewContext(`new RangeError('${OVERFLOW}')`)],
])('a stack overflow of %s stops the member in a command, but not in a query', (_, thrown) => {
  expect(throwing(thrown).command).toThrow(OVERFLOW);
  expect(throwing(thrown).query()[0]).toBe(RESULT_KIND.threw);
});

test.each([
  'Address allocation failed: the pool is empty',
  'not enough Array buffer allocation failed',
  `${OVERFLOW} is out of stock`,
  'Out of memory',
])('the RangeError "%s" is a result', (message) => {
  expect(throwing(new RangeError(message)).command()).toEqual(
    encodeThrown({ name: 'RangeError', message, code: null }),
  );
});

test('a real stack overflow and a real failed allocation stop the member', () => {
  const recurse = (): number => recurse() + 1;
  expect(runnerOf(recurse).command).toThrow(/"handler" \(this.index 7\).*acknowledged.*--stack-size.*refuse/);
  expect(runnerOf(() => new ArrayBuffer(2 ** 52)).command).toThrow(RangeError);
});

test('a result above the limit and an unknown query are errors', () => {
  expect(decodeCallResult('handler', runnerOf(() => 'ab').command())).toBe('ab');
  expect(() => decodeCallResult('handler', runnerOf(() => 'abc').command())).toThrow('the limit is 4');
  expect(runnerOf(() => 1).query('other')[0]).toBe(RESULT_KIND.unsupported);
});
