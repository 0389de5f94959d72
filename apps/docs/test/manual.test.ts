import { describe, expect, test } from 'vitest';
import { frontPage, glossaryPage, moved } from '../build/manual.ts';
import { forVue } from '../build/typedoc-plugin.ts';

const page = (readme: string): string => moved(readme, 'packages/hashring', 'reference/hashring');

test('relative links still lead to the same files, and other links are unchanged', () => {
  expect(
    page('[a](bench/lookup.ts) [b](../../apps/docs/guide/cap.md#proof) [c](https://a.example/b) [d](#calls)'),
  ).toBe(
    '[a](../../../../packages/hashring/bench/lookup.ts) [b](../../guide/cap.md#proof) [c](https://a.example/b) [d](#calls)',
  );
});

test('a front page is the README, with the main API after its introduction and the exports at the end', () => {
  const readme = '# @dsys/x\n\nIntroduction.\n\n## Install\n\nText.\n';
  const exports = '# @dsys/x\n\n## Classes\n\n| X |\n';
  expect(frontPage({ folder: 'x', readme, exports, main: ['[X](X.md)'] }).match(/^[^<\n].*/gm)).toEqual([
    '# @dsys/x',
    'Introduction.',
    '**API:** [X](X.md) · [all exports](#all-exports)',
    '## Install',
    'Text.',
    '## All exports',
    '### Classes',
    '| X |',
  ]);
});

test('each row of the glossary becomes a heading and a paragraph', () => {
  const glossary = glossaryPage('## Testing\n\n| Term | Meaning |\n| --- | --- |\n| seed | A number. |\n');
  expect(glossary).toContain('### seed\n\nA number.\n');
  expect(glossary).not.toContain('|');
});

test('escapes text that Vue would parse as an element or an expression', () => {
  expect(page('a Map<K, V> of {{ x }}, 1 < 2, <https://a.example>, x<br>y</T>')).toBe(
    'a Map&lt;K, V> of &#123;&#123; x }}, 1 < 2, <https://a.example>, x<br>y&lt;/T>',
  );
});

test('code is left alone', () => {
  const code = '```ts\nconst m = new Map<K, V>(); // {{ x }} [a](b)\n```\nand `Map<K, V>`';
  expect(page(code)).toBe(code);
});

describe('a page of the reference', () => {
  test('shows drawings as they were drawn', () => {
    expect(forVue('Text:\n\n    of(\\{ a \\}, Map&lt;K, V&gt;)\n\n    {{ x }}\n\nMore.')).toBe(
      'Text:\n\n    of({ a }, Map<K, V>)\n\n    {{ x }}\n\nMore.',
    );
  });

  test('keeps prose from being an expression, and leaves code and lists alone', () => {
    expect(forVue('{{ x }} `{{ y }}`')).toBe('&#123;&#123; x }} `{{ y }}`');
    expect(forVue('- a\n\n    b \\{')).toBe('- a\n\n    b \\{');
    expect(forVue('```ts\n    a \\{ {{\n```')).toBe('```ts\n    a \\{ {{\n```');
  });
});
