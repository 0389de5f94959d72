/** The programs in the latest release's READMEs, guides and reference print their documented output. */
import { beforeAll, expect, test } from 'vitest';
import { programsIn, ReleasedPrograms } from './programs.ts';
import { PAGE_PROGRAMS } from './releases.ts';

/** Number of programs that share a process. */
const GROUP_SIZE = 40;

const PAGES = programsIn('pages');
const GROUPS = Array.from({ length: Math.ceil(PAGES.length / GROUP_SIZE) }, (_, i) =>
  PAGES.slice(i * GROUP_SIZE, (i + 1) * GROUP_SIZE),
);

let programs: ReleasedPrograms;
beforeAll(() => {
  programs = new ReleasedPrograms(PAGES);
});

test('the archive has the programs of all pages', () => {
  expect(PAGES).toHaveLength(PAGE_PROGRAMS);
});

test.each(GROUPS.map((files) => ({ files, first: files[0], last: files.at(-1) })))(
  'the programs from $first to $last print their documented output',
  async ({ files }) => {
    expect(await programs.runPages(files)).toEqual([]);
  },
);
