import { describe, expect, test } from 'vitest';
import { exampleGroups, examplePages } from '../build/example-pages.ts';
import { listing, readText } from '../build/page-files.ts';
import { entriesOf } from '../build/repository-files.ts';
import { sourcePages } from '../build/source-pages.ts';

/** The overview, and code that several examples share. */
const NOT_EXAMPLES = ['examples/index.md', 'examples/servers.md'];

describe('pages of examples', () => {
  const pages = examplePages();

  test('every example has a command and a listing', () => {
    const incomplete = [...pages].filter(([, markdown]) => !/^```sh$.*^## Source$.*^```/ms.test(markdown));
    expect(incomplete.map(([page]) => page)).toEqual(NOT_EXAMPLES);
  });

  test('every example has a title and a group', () => {
    const listed = exampleGroups().flatMap(({ rows }) => rows.map(({ url }) => url.slice(1).replace(/html$/, 'md')));
    expect([...pages.keys()].sort()).toEqual([...listed, ...NOT_EXAMPLES].sort());
    expect(pages.get('examples/cron-job.md')).toContain('# Example: Periodic job\n');
    expect(pages.get('examples/index.md')).toMatch(/^## Hash ring$.*\[Periodic job\]\(\S+\/cron-job\)/ms);
  });

  test('a folder shows its files unchanged, starting with the one that the README links to', () => {
    const page = pages.get('examples/cron-job.md')!;
    expect(page.match(/(?<=^### )\S+/gm)).toEqual(['worker.ts', 'main.ts']);
    expect(page).toContain(readText('examples/key-value/cron-job/worker.ts'));
  });

  test('optional flags stay out of the command, so that it can be pasted', () => {
    expect(pages.get('examples/ping-counter.md')).toMatch(/`--tcp`:\n\n```sh\n.* advanced\/ping-counter\/main\.ts\n/);
  });

  test('an example without a row in the README still gets a page and a command', () => {
    expect(examplePages('# Examples\n').get('examples/cron-job.md')).toContain('source key-value/cron-job/main.ts\n');
  });
});

test('a linked file outside the examples gets a page with its source', () => {
  const pages = sourcePages(['examples/key-value/fastify-service/README.md']);
  expect(pages.get('source/examples/test/fastify-service-extended-ts.md')).toContain(
    readText('examples/test/fastify-service.extended.ts'),
  );
});

test('the index of decision records lists each record once, with its title', () => {
  const records = entriesOf('docs/decisions').filter((file) => file !== 'README.md');
  const items = records.map((file) => `- [${/^# (.+)/.exec(readText(`docs/decisions/${file}`))![1]}](${file})`);
  expect(readText('docs/decisions/README.md').match(/^- .*/gm)!.sort()).toEqual(items.sort());
});

test('a code block inside a file does not end its listing', () => {
  expect(listing('packages/hashring/src/ring/ring.ts')).toMatch(/^````ts\n.*\n````$/s);
});
