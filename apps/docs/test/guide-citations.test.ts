/** Error messages cite guides and sections by title, because the site has no fixed address. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';

const ROOT = join(import.meta.dirname, '../../..');
const CITATION = /(?:"([^"\n]+)" in )?the guide "([^"\n]+)"/g;

const readAll = (folder: string, extension: string): string[] =>
  readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith(extension))
    .map((name) => readFileSync(join(ROOT, folder, name), 'utf8'));

test('every guide and section that a message cites exists', () => {
  const guides = readAll('apps/docs/guide', '.md');
  const citations = readdirSync(join(ROOT, 'packages'), { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .flatMap(({ name }) => readAll(`packages/${name}/src`, '.ts'))
    .flatMap((source) => [...source.matchAll(CITATION)]);
  expect(citations).not.toEqual([]);

  for (const [citation, section, title] of citations) {
    const guide = guides.find((text) => text.includes(`\ntitle: ${title}\n`));
    expect(guide, citation).toBeDefined();
    if (section) expect(guide, citation).toContain(`# ${section}\n`);
  }
});
