/** The parts of the reference that need no build of the site. */
import {
  Comment,
  DeclarationReflection,
  FileRegistry,
  LiteralType,
  ProjectReflection,
  ReferenceType,
  ReflectionKind,
  UnionType,
} from 'typedoc';
import { describe, expect, test } from 'vitest';
import { withCodeLinks } from '../.vitepress/code-links.ts';
import { withoutDeclarations } from '../build/ambient-declarations.ts';
import { table } from '../build/comments.ts';
import { undocumentedCodes } from '../build/error-codes.ts';
import { exportKey, withOwnImports } from '../build/imports.ts';
import { highlighted } from '../build/listings.ts';
import { gatherFamilies } from '../build/method-families.ts';

const urls = new Map([
  [exportKey('@dsys/raft/service', 'replicate'), 'raft/replicate.md'],
  [exportKey('@dsys/paxos/service', 'replicate'), 'paxos/replicate.md'],
  [exportKey('@dsys/raft/service', 'NotApplied'), 'raft/NotApplied.md'],
  [exportKey('@dsys/core/service', 'NotApplied'), 'raft/NotApplied.md'],
]);

describe('links in code', () => {
  const RAFT = "import { replicate } from '@dsys/raft/service';";
  function linksIn(...blocks) {
    const html = blocks.map((code) => `<div class="language-ts"><pre><code>${code}</code></pre></div>`).join('');
    const linked = withCodeLinks(html, 'guide/raft.md', urls);
    expect(linked.replace(/<\/?a\b[^>]*>/g, '')).toBe(html);
    return [...linked.matchAll(/href="\.\.\/reference\/(\w+)\/\w+\.html"[^>]*>(\w+)/g)].map(
      ([, pkg, name]) => `${pkg} ${name}`,
    );
  }

  test('a name links to the package that it was last imported from', () => {
    const links = linksIn(RAFT, 'replicate()', RAFT.replace('raft', 'paxos'));
    expect(links).toEqual(['raft replicate', 'raft replicate', 'paxos replicate']);
    expect(linksIn(RAFT.replace('replicate', 'replicate as start'))).toEqual(['raft start']);
  });

  test.each([
    'node.<span>replicate</span>()',
    '{ replicate: true }',
    '<span style="color:var(--code-comment);">// replicate</span>',
    '<span style="color:var(--code-string);">"replicate"</span>',
    'const replicate = 1;',
    "import { replicate } from './own.js';",
  ])('%s has no link', (code) => {
    expect(linksIn(RAFT, code)).toEqual(linksIn(RAFT));
  });
});

test("an import moves to the page's package only if that exports the same declarations", () => {
  const pathOf = (names, path) =>
    withOwnImports(`import { ${names} } from '${path}';`, '@dsys/raft/service', urls).split("'")[1];
  expect(pathOf('type NotApplied', '@dsys/core/service')).toBe('@dsys/raft/service');
  expect(pathOf('NotApplied, Other', '@dsys/core/service')).toBe('@dsys/core/service');
  expect(pathOf('replicate', '@dsys/paxos/service')).toBe('@dsys/paxos/service');
});

test('a listing keeps markup as text, and closes its elements on every line', () => {
  const code = "/* <b>\n & */ const type = /'<i>/.test(`//\n<u>`) && 1 < 2;";
  const html = highlighted(code);
  expect(html).not.toMatch(/<(?!\/?span)/);
  expect(
    html
      .replace(/<[^>]*>/g, '')
      .replaceAll('&lt;', '<')
      .replaceAll('&amp;', '&'),
  ).toBe(`${code}\n`);
  expect(html).toContain(
    '<span id="L2"><span class="comment"> &amp; */</span> <span class="keyword">const</span> type = <span class="string">',
  );
  expect(html).toContain('<span class="string">`//</span>\n</span><span id="L3">');
});

test('a code without its own comment is reported, even if its class and its property have one', () => {
  const text = [{ kind: 'text', text: 'Cause. Remedy.' }];
  const project = new ProjectReflection('test', new FileRegistry());
  const error = new DeclarationReflection('QueueError', ReflectionKind.Class, project);
  const code = new DeclarationReflection('code', ReflectionKind.Property, error);
  code.type = new UnionType([new LiteralType('full'), new LiteralType('closed')]);
  code.type.elementSummaries = [text, []];
  code.comment = new Comment(text);
  error.comment = new Comment(text);
  error.extendedTypes = [ReferenceType.createBrokenReference('Error', project)];
  error.addChild(code);
  project.registerReflection(error);
  expect(undocumentedCodes(project)).toEqual([expect.stringContaining("'closed' of QueueError")]);
});

describe('declarations in an example', () => {
  const block = (...lines) => ['```ts', ...lines, '```'].join('\n');
  const shown = (...lines) =>
    withoutDeclarations(block(...lines))
      .split('\n')
      .slice(1, -1);

  test('they are hidden with the imports that only they use, and the block becomes a fragment', () => {
    const lines = ["import type { Kv } from '@dsys/kv';", '', 'declare const kv: Kv;', 'kv.close();'];
    expect(shown(...lines)).toEqual(['kv.close();']);
    expect(withoutDeclarations(block(...lines))).toMatch(/^```ts fragment: /);
  });

  test('their comments and the other imports stay', () => {
    expect(
      shown(
        "import { type Run, shrink as cut } from '@dsys/sim';",
        'declare const run: Run; // A failure.',
        'cut(run);',
      ),
    ).toEqual(["import { shrink as cut } from '@dsys/sim';", '// run: A failure.', 'cut(run);']);
  });

  test('a complete program is unchanged', () => {
    const program = block("import { Ring } from '@dsys/hashring';", '', 'console.log(1);');
    expect(withoutDeclarations(program)).toBe(program);
  });
});

test('related methods move to the first of them, and serialization comes last', () => {
  const methods = ['of', 'without', 'toJSON', 'other', 'with', 'toBytes'].map((name) => ({ name }));
  expect(
    gatherFamilies(methods)
      .map(({ name }) => name)
      .join(' '),
  ).toBe('of with without other toBytes toJSON');
});

test('a list in a table cell stays a list', () => {
  const cell = 'Messages:\n\n- `a`: one\n  line.\n- `b`: two.\n\nDefault: none';
  expect(table('fields', ['Description'], [[cell]])).toContain(
    '| Messages: <ul><li>`a`: one line.</li><li>`b`: two.</li></ul> Default: none |',
  );
});
