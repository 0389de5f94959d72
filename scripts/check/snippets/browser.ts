/** Decides which programs also run in a browser. The site gives those a Run button. */
import { NODE_ENTRIES, NODE_LIBRARIES, SCOPE } from '../dependencies.ts';
import { DECLARATION, type Snippet } from './extract.ts';

const IMPORT = /^(?:import\s+(?!type\b)(?:[^'";]*\sfrom\s+)?|.*(?<!\.)\bimport\()['"]([^'"]+)['"]/gm;
/**
 * The globals of Node.js, and the simulator's option that replaces them. A browser has `SharedArrayBuffer` only on a page
 * with cross-origin isolation, which the site lacks.
 */
const NODE_GLOBAL =
  /\b(?:process\.\w|Buffer\.\w|setImmediate\(|SharedArrayBuffer\(|import\.meta\b|globals: 'simulated')/;

/** Whether an import, such as `@dsys/raft/driver`, works in a browser. */
export function isBrowserEntry(specifier: string): boolean {
  const [, library = '', entry = ''] = specifier.split('/');
  if (!specifier.startsWith(SCOPE) || NODE_LIBRARIES.includes(library) || entry === 'vitest') return false;
  // Core keeps the sockets of these two in `service-tcp` and `shards-tcp`.
  if (library === 'core' && (entry === 'service' || entry === 'shards')) return true;
  return !NODE_ENTRIES.includes(entry);
}

/** Whether a snippet is a complete program that uses the packages, and nothing that only Node.js has. */
export function runsInBrowser({ run, language, lines }: Snippet): boolean {
  const code = lines.map(({ text }) => text).join('\n');
  if (!run || language === 'cjs' || NODE_GLOBAL.test(code) || DECLARATION.test(code)) return false;
  const imports = Array.from(code.matchAll(IMPORT), (match) => match[1]!);
  return imports.length > 0 && imports.every(isBrowserEntry);
}
