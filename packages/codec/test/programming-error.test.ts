import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { isProgrammingError } from '../src/index.ts';

/** Returns the error that the code throws in another realm, as under Jest. */
function errorOf(code, filename = '/app/store.test.js') {
  try {
    runInNewContext(code, { reply: undefined, Buffer }, { filename });
  } catch (error) {
    return error;
  }
  throw new Error(`${code} did not throw`);
}

test.each([
  'reply.value',
  'reply.value = 1',
  '"text".value.length',
  'const { value } = reply',
  'const [first] = reply',
  'for (const each of reply);',
  '({}).json()',
  'new reply()',
  '"value" in reply',
  'Object.keys(reply)',
  'BigInt(reply)',
  '1n + 1',
  '[].reduce(Math.max)',
  'const count = 0; count++',
  'Buffer.from(reply)',
  'replay',
])('%s is a programming error, unless it is in a library', (code) => {
  expect(isProgrammingError(errorOf(code))).toBe(true);
  expect(isProgrammingError(errorOf(code, '/app/node_modules/client/index.js'))).toBe(false);
});

test.each([
  new TypeError('fetch failed', { cause: new Error('read ECONNRESET') }),
  new TypeError('terminated'),
  new TypeError('Failed to fetch'),
  new TypeError('Cannot read from a closed connection'),
  new TypeError('seat must be a string'),
  new Error("500: Cannot read properties of undefined (reading 'value')"),
  new SyntaxError('Unexpected end of JSON input'),
  'reply is not a function',
  undefined,
])('%s may be the effect of a fault', (error) => {
  expect(isProgrammingError(error)).toBe(false);
});
