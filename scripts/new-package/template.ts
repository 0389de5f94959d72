/** The files of a new package. They build and pass all tests and checks without changes. */
import { INSTALL_COMMANDS } from '../release/install-text.ts';

/** Returns the contents of each file, keyed by its path relative to the package. */
export function packageFiles(name: string, description: string): Record<string, string> {
  return {
    'package.json': manifest(name, description),
    'README.md': readme(name, description),
    'tsconfig.json': settings({ extends: '../../tsconfig.base.json', include: ['src', '../../ambient'] }),
    'tsconfig.build.json': settings({
      extends: './tsconfig.json',
      compilerOptions: { noEmit: false, emitDeclarationOnly: true, rootDir: 'src', outDir: 'dist' },
      include: ['src', '../../ambient'],
    }),
    'tsup.config.ts': "import { library } from '../../tsup.base.ts';\n\nexport default library();\n",
    'vitest.config.ts': "export { default } from '../../vitest.config.ts';\n",
    'src/index.ts': `/**\n * ${description}\n *\n * @module\n */\nexport { firstIdea } from './first-idea.ts';\n`,
    'src/first-idea.ts': PLACEHOLDER_SOURCE,
    'test/first-idea.test.ts': FIRST_TEST,
  };
}

const PLACEHOLDER_SOURCE = `/** Returns the number of zero bytes. This is a placeholder: replace it with the package's first function. */
export function firstIdea(bytes: Uint8Array): number {
  let count = 0;
  for (let i = 0; i < bytes.length; i++) if (bytes[i] === 0) count++;
  return count;
}
`;

const FIRST_TEST = `import { expect, test } from 'vitest';
import { firstIdea } from '../src/index.ts';

test('counts zero bytes and no others', () => {
  expect(firstIdea(new Uint8Array([0, 1, 0, 255]))).toBe(2);
  expect(firstIdea(new Uint8Array(0))).toBe(0);
});
`;

function manifest(name: string, description: string): string {
  const types = './dist/index.d.ts';
  const main = './dist/index.js';
  const own = { './package.json': './package.json' };
  return json({
    name: `@dsys/${name}`,
    // The next release gives it the version that all packages share.
    version: '0.0.0',
    description,
    keywords: [name, 'distributed-systems'],
    license: 'MIT',
    type: 'module',
    sideEffects: false,
    engines: { node: '>=26' },
    files: ['dist', 'src'],
    exports: { '.': { '@dsys/source': './src/index.ts', types, default: main }, ...own },
    types,
    publishConfig: { access: 'public' },
    scripts: {
      build: 'tsup && tsc -p tsconfig.build.json --customConditions null --singleThreaded',
      typecheck: 'tsc --customConditions null --singleThreaded',
      test: 'vitest run',
    },
  });
}

function readme(name: string, description: string): string {
  const heading = (title: string, hint: string): string => `## ${title}\n\n<!-- ${hint} -->\n`;
  return `# @dsys/${name}

${description}

## Install

\`\`\`sh
${INSTALL_COMMANDS.clone} @dsys/${name}
\`\`\`

The packages are not on npm yet. Run this command in your project's folder, with the path of your clone of this repository. It
[works with npm, pnpm and Yarn](../../apps/docs/guide/installing.md).

## Quick start

\`\`\`ts
import { firstIdea } from '@dsys/${name}';

console.log(firstIdea(new Uint8Array([0, 1, 0]))); // → 2
\`\`\`

${[
  heading('How it works', 'The algorithm, in the standard terms of the field.'),
  heading('Guarantees', 'What holds, and under which assumptions.'),
  heading('API', 'The main classes and functions.'),
  heading('Configuration', 'One option per row, with its default and unit.'),
  heading('Limits', 'Size limits, unsupported uses and tested platforms.'),
  heading('Wire and storage formats', 'Each format and its version.'),
  heading('References', 'The papers that the package implements, and one line of links to its benchmarks and tests.'),
].join('\n')}`;
}

/**
 * Formats JSON as biome does for `package.json`, with arrays expanded. For other files, `settings` puts short arrays on
 * one line.
 */
function json(value: unknown): string {
  return `${JSON.stringify(value, null, 2)}\n`;
}

function settings(value: unknown): string {
  return json(value).replace(/\[\s+([^[\]{}]+?)\s+\]/g, (_, items: string) => `[${items.replace(/\s*\n\s*/g, ' ')}]`);
}
