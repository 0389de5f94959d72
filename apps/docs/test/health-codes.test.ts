/** A health code's type is `string`, so the compiler cannot list the codes. This test finds them in the sources. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { DOCS, ROOT } from '../build/paths.ts';

const read = (...path) => readFileSync(join(...path), 'utf8');
const captures = (text, pattern) => [...text.matchAll(pattern)].map(([, capture]) => capture);

/** Each pattern captures an expression or a type that contains codes. */
const PLACES = [
  /\bcode: ([^,;{}]+),\s+detail\b/g,
  /\bdetail(?::.+)?,\s+code: ([^,;{}]+)/g,
  /\bissuesOf\(([^,]+),/g,
  /\btype HealthCode =([^;]+);/g,
  /\breadonly code:([^;]+);\s+readonly detail\b/g,
];

function codesIn(sources) {
  const text = sources.join('\n').replace(/^\s*\/\*\*[\s\S]*?\*\/|\['\w+'\]/gm, '');
  const constantValue = (name) => new RegExp(`const ${name}\\b[^=]*= ('.+')`).exec(text)?.[1] ?? '';
  return PLACES.flatMap((place) => captures(text, place))
    .map((expression) => expression.replace(/\b[A-Z][A-Z_]+\b/g, constantValue))
    .flatMap((expression) => captures(expression, /'([\w-]+)'/g));
}

const sources = readdirSync(join(ROOT, 'packages'))
  .map((name) => join(ROOT, 'packages', name, 'src'))
  .flatMap((folder) => readdirSync(folder, { recursive: true }).map((file) => join(folder, file)))
  .filter((file) => file.endsWith('.ts'))
  .map((file) => read(file))
  .filter((text) => /health|warnings|reasons/i.test(text));
const guide = read(DOCS, 'guide/health-codes.md');

test('guide/health-codes.md has an entry for every health code, and no others', () => {
  const ofTransports = captures(read(ROOT, 'packages/transport/src/warning.ts'), /readonly kind: '(.+)'/g);
  const codes = new Set([...codesIn(sources), ...ofTransports]);
  expect(captures(guide, /^### `(.+)`$/gm).sort()).toEqual([...codes].sort());
});

test('every entry has a severity, and at least a sentence each for cause and remedy', () => {
  for (const entry of guide.split(/^### .*\s+/m).slice(1)) expect(entry).toMatch(/^\*\*.+:\*\* .+\.\s.+\./s);
});

test.each([
  "return [{ code: 'new-code', detail }];",
  "yield {\n  detail: 'Text.',\n  code: 'new-code',\n};",
  "const NEW = 'new-code';\nreturn { code: NEW, detail: text };",
  "readonly code: HealthReason['code'] | 'new-code';\n/** Text. */\nreadonly detail: string;",
])('a new code is found in %j', (source) => {
  expect(codesIn([source])).toEqual(['new-code']);
});
