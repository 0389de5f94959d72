/** Keeps `help.txt` equal to the help of all commands. The site's reference is generated from that file. */
import { expect, test } from 'vitest';
import { families } from '../src/commands/families.ts';
import { dsys } from './dsys.ts';

// Compiling the families and their packages must not count toward the test's timeout.
await Promise.all(families.map(({ load }) => load()));

/** Returns the help of a command and of its subcommands. Lines are not wrapped, so that each option has one. */
async function helpOf(path: readonly string[]): Promise<string[]> {
  const { code, out } = await dsys([...path, '--help'], { columns: 10_000 });
  expect(code).toBe(0);

  const [, commands = ''] = /^Commands:\n((?: .*\n)+)/m.exec(out) ?? [];
  const texts = [out.trimEnd()];
  for (const name of commands.match(/(?<=^ {2})(?!help )\S+/gm) ?? []) texts.push(...(await helpOf([...path, name])));
  return texts;
}

test('help.txt has the help of every command; `npx vitest run help.test -u` updates it', async () => {
  await expect(`${(await helpOf([])).join('\n\n')}\n`).toMatchFileSnapshot('../help.txt');
});
