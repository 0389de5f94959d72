/**
 * Passes an unknown option to every public call that takes options, and to each nested object of options.
 *
 * `unknown-options/PACKAGE.ts` has a package's rows. The last test names the calls that lack one. To check one package:
 *
 *     npx vitest run --project extended unknown-options -t '@dsys/raft'
 */
import { describe, expect, test } from 'vitest';
import { optionTakers, PACKAGES } from './option-takers.ts';
import type { Rows } from './unknown-options/rows.ts';

/** Their options decide where keys go or how large a sketch is, so the error must warn against a careless correction. */
const STRUCTURES = ['hashring', 'bloom', 'cms', 'hll'];

let takers: Map<string, string[]> | undefined;

describe.each(PACKAGES)('@dsys/%s', async (library) => {
  const { rows }: { rows: Rows } = await import(`./unknown-options/${library}.ts`);
  const calls = Object.entries(rows).filter(([, row]) => typeof row === 'function');

  test.each(calls)('%s throws for an unknown option', async (name, call) => {
    const error = await Promise.resolve()
      .then(() => (call as (unknown: object) => unknown)({ noSuchOption: 1 }))
      .then(
        () => 'no error',
        (thrown) => thrown,
      );

    expect(error).toMatchObject({ code: 'bad-option', message: expect.stringContaining('"noSuchOption"') });
    if (STRUCTURES.includes(library) && !/Pool\./.test(name)) expect(error.message).toMatch(/Correcting the name/);
  });

  test('every call that takes options has a row', { tags: 'extended' }, () => {
    takers ??= optionTakers();
    expect(takers.get(library)!.filter((name) => !Object.hasOwn(rows, name))).toEqual([]);
  });
});
