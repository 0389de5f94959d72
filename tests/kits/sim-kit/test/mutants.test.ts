import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { Checkout } from './checkout.ts';

/** A lock with fencing, and mutants that break it, hang it or change nothing. */
const checkout = new Checkout({
  'packages/lock/src/how.ts':
    'export const isFenced = true;\nexport const isAsked = true;\nexport const name = () => "lock";\n',
  'packages/lock/sim/system.ts': `
    import { OPTIONS } from 'SIM/test/systems/all.js';
    import { lock, lockByClock } from 'SIM/test/systems/lock.js';
    import { isAsked, isFenced, name } from '../src/how.ts';
    const { workload, ...idle } = isFenced ? lock : lockByClock;
    export const system = { ...idle, ...(isAsked && { workload }), name: name() };
    export const options = OPTIONS;`,
  'packages/lock/test/mutants.ts': `
    const file = 'src/how.ts';
    const killedBy = ['test/paper/tokens.test.ts', 'test/lock.test.ts'];
    export const rows = [
      { id: 'L1', sentence: 'Nobody looks at the token.', file, find: 'isFenced = true', replace: 'isFenced = false', killedBy },
      { id: 'L2', sentence: 'It has another name.', file, find: '"lock"', replace: '"look"', killedBy },
      { id: 'L3', sentence: 'It can’t be shown.', file, find: '"lock"', replace: '"book"', killedBy, unshowable: 'only people read it' },
      { id: 'L5', sentence: 'Nobody asks for it.', file, find: 'isAsked = true', replace: 'isAsked = false', killedBy },
      { id: 'L4', sentence: 'Its text is gone.', file, find: 'isOpen = true', replace: '', killedBy },
    ];`,
  'packages/bare/sim/system.ts': '',
});
afterAll(() => checkout.remove());

interface Kill {
  readonly id: string;
  readonly found: { readonly seed: number; readonly what: string } | null;
}

describe('npm run mutants', () => {
  test('reports the detecting seed or survival, and fails if too few mutants are detected', {
    tags: 'extended',
  }, async () => {
    const { code, stdout } = await checkout.mutants('lock', '--only', 'L1,L2,L3', '--seconds', '4', '--json');
    const { control, kills } = JSON.parse(stdout) as { control: Kill; kills: Kill[] };
    expect(kills.map(({ id, found }) => [id, found === null])).toEqual([
      ['L1', false],
      ['L2', true],
    ]);
    expect(control.found).toBeNull();
    expect(kills[0]!.found!.what).toBe('no older holder writes after a newer one');
    expect(code).toBe(1);
  });

  test('is a page, with the voice of each test and a word for what no schedule shows', {
    tags: 'extended',
  }, async () => {
    const { code } = await checkout.mutants('lock', '--only', 'L1,L3', '--seconds', '4', '--out', 'page.md');
    expect(code).toBe(0);
    const text = readFileSync(join(checkout.root, 'page.md'), 'utf8');
    expect(text).toMatch(/detected \*\*1 of 1\*\* mutants that were tried and that it can expose \(100 %\)/);
    expect(text).toMatch(
      /\| L1 \| Nobody looks at the token\. \| paper, test \| [\d.]+ s \| no older holder .*\(lock, seed \d+; \d+ seeds, [\d,]+ events\) \|/,
    );
    expect(text).toContain('| L3 | It can’t be shown. | paper, test | no schedule | only people read it |');
  });

  test('notices what happens in many seeds, and with the fault in none of them', { tags: 'extended' }, async () => {
    const { stdout } = await checkout.mutants('lock', '--only', 'L5', '--seconds', '8', '--json');
    const { kills } = JSON.parse(stdout) as { kills: Kill[] };
    expect(kills[0]!.found!.what).toBe('coverage assertion never hit: somebody writes');
  });

  test('--survivors keeps the detected rows and retries the others', { tags: 'extended' }, async () => {
    const line = '| L1 | Nobody looks at the token. | paper, test | 0.7 s | found before |';
    checkout.write('known.md', `${line}\n| L2 | It has another name. | paper, test | survived | 9 s |\n`);
    const argv = ['lock', '--only', 'L1,L2', '--seconds', '1', '--out', 'known.md', '--survivors'];
    const { code } = await checkout.mutants(...argv);
    expect(code).toBe(1);
    const text = readFileSync(join(checkout.root, 'known.md'), 'utf8');
    expect(text).toContain(line);
    expect(text).toMatch(/\| L2 \| .* \| survived \| 1\.\d s, \d+ seeds, /);
    expect(text).toContain('| L5 | Nobody asks for it. | paper, test | not tried |  |');
  });

  test.each([
    [[], /missing required argument/],
    [['look'], /packages\/look has no test\/mutants\.ts/],
    [['bare'], /packages\/bare has no test\/mutants\.ts/],
    [['lock', '--only', 'L9'], /unknown mutant L9; the IDs are L1 L2 L3 L5 L4/],
    [['lock', '--only', 'L4'], /L4: its text must be once in .*how\.ts/],
    [['lock', '--survivors'], /--survivors needs an earlier report; name it with --out/],
    [['lock', '--seconds', '0'], /--seconds must be a whole number from 1, got "0"/],
  ])('%j is rejected with a remedy', async (argv, message) => {
    const { code, stdout, stderr } = await checkout.mutants(...argv);
    expect(stderr).toMatch(message);
    expect({ code, stdout }).toEqual({ code: 3, stdout: '' });
  });
});
