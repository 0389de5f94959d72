import { expect, test } from 'vitest';
import { exercises } from '../.vitepress/pages.ts';
import { declarationOf, declarationsIn } from '../build/declaration-links.ts';
import { readText } from '../build/page-files.ts';
import { ANSWERS, blocksOf } from './course-answers.ts';

const NAMES = Object.keys(ANSWERS);

test('every page of the course has tested answers', () => {
  expect(exercises().map(({ url }) => url)).toEqual(NAMES.map((name) => `/course/${name}.html`));
});

test.each(NAMES)('%s needs at most 15 new lines, and links to existing declarations', (name) => {
  const { starter, solution } = blocksOf(name);
  expect(solution.split('\n').filter((line) => !starter.split('\n').includes(line)).length).toBeLessThanOrEqual(15);
  expect(declarationsIn(`${name}.md`)).not.toEqual([]);
});

test('a link finds the line of a declaration, and fails if its name is missing or ambiguous', () => {
  const { file, line } = declarationOf('../packages/paxos/src/single#onAccept')!;
  expect(readText(file).split('\n')[line - 1]).toContain('function onAccept(');
  expect(() => declarationOf('../packages/paxos/src/single#onAcc')).toThrow('0 declarations of onAcc');
  expect(() => declarationOf('../packages/paxos/src#onAccept')).toThrow(/[2-9] declarations/);
  expect(declarationOf('../packages/paxos/README.md#limits')).toBeUndefined();
});

test.each(NAMES)('%s shows a figure, and links to a demo and to a guide that links back', (name) => {
  const page = readText(`apps/docs/course/${name}.md`);
  expect(page).toContain('<!-- widget: ');
  expect(page).toMatch(/\.\.\/demos\/(?!playground)/);

  const [guide] = /guide\/[\w-]+\.md/.exec(page)!;
  expect(readText(`apps/docs/${guide}`)).toContain(`../course/${name}.md`);
});
