import { existsSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { pageOf } from '../build/repository-files.ts';
import { ANSWERS, examplePageOf, FIRST, pathOf, QUESTIONS } from '../demos/which/choose.ts';

const root = new URL('../../../', import.meta.url);
const at = (path: string) => new URL(path, root);

/** Every way through the questions. */
function ways(question = FIRST): string[][] {
  return QUESTIONS[question]!.choices.flatMap(({ leads }) =>
    leads in QUESTIONS ? ways(leads).map((way) => [question, ...way]) : [[question, leads]],
  );
}

test('the questions lead to each answer in one way, by five questions at most', () => {
  const all = ways();
  expect(all.map((way) => way.at(-1)).sort()).toEqual(Object.keys(ANSWERS).sort());
  expect(Math.max(...all.map((way) => way.length - 1))).toBe(5);
  for (const way of all) {
    const picks = Object.fromEntries(way.slice(0, -1).map((question, i) => [question, way[i + 1]!]));
    expect(pathOf(picks)).toEqual({ asked: way.slice(0, -1), answer: way.at(-1) });
  }
  expect(pathOf({ share: 'trust', cut: 'value' })).toEqual({ asked: ['share', 'trust'], answer: null });
});

test('leader election and locks lead to @dsys/kv, and nothing offers single-decree Paxos for a leader', () => {
  for (const need of ['leader', 'lock']) {
    const { answer } = pathOf({ share: 'coordinate', coordinate: need });
    expect(ANSWERS[answer!]!.packages).toEqual(['kv']);
  }
  const toPaxos = Object.values(QUESTIONS).flatMap(({ choices }) => choices.filter(({ leads }) => leads === 'once'));
  expect(JSON.stringify([toPaxos, ANSWERS['once']])).not.toMatch(/leader/i);
});

test('each answer names a package, a program and an experiment that are there', () => {
  for (const { packages, program, experiment } of Object.values(ANSWERS)) {
    for (const each of packages) expect(existsSync(at(`packages/${each}/src`)), each).toBe(true);
    if (program !== undefined) expect(existsSync(at(`examples/${program}`)), program).toBe(true);
    const [path, place] = experiment.link.split('#') as [string, string | undefined];
    const page = path.endsWith('/') ? `${path}index.md` : path.replace(/html$/, 'md');
    const text = readFileSync(at(`apps/docs/${page}`), 'utf8');
    if (place === undefined) continue;
    if (!place.startsWith('goal-')) {
      const headings = [...text.matchAll(/^#+ (.+)$/gm)].map(([, title]) => title!.toLowerCase().replace(/\W+/g, '-'));
      expect(headings).toContain(place);
      continue;
    }
    // A link lays out the way to its goal, so the goal must have one.
    const folder = `apps/docs/${path}`;
    const source = ['goals.ts', 'demo.ts'].map((file) => at(folder + file)).find((url) => existsSync(url))!;
    const [, goal] = readFileSync(source, 'utf8').split(`id: '${place.slice('goal-'.length)}'`);
    expect(goal?.split("id: '")[0], experiment.link).toContain('solution');
  }
});

test('each program links to the page that the build generates for it', () => {
  for (const program of Object.values(ANSWERS).flatMap((answer) => answer.program ?? [])) {
    expect(examplePageOf(program)).toBe(pageOf(`examples/${program}`)!.replace(/md$/, 'html'));
  }
});
