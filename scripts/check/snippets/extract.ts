/**
 * Extracts programs from a Markdown page. Each TypeScript or JavaScript code block is one program, unless its info
 * string has a marker:
 *
 *     ```ts                              compiled and run
 *     ```ts continued                    appended to the previous snippet
 *     ```ts compiled: needs a server     compiled but not run, for the given reason
 *     ```ts fragment: two lines of many  neither, for the given reason
 *
 * `js` and `mjs` are run as ES modules, `cjs` as CommonJS. A line `console.log(…); // → 42` states the expected output.
 */
import type { Finding } from '../check.ts';

export interface Snippet {
  readonly file: string;
  /** The 1-based line number of the opening fence. */
  readonly line: number;
  readonly language: 'ts' | 'mjs' | 'cjs';
  readonly run: boolean;
  /** The program's lines, each with its line number in the page. */
  readonly lines: readonly { readonly text: string; readonly line: number }[];
}

export interface Misuse {
  readonly file: string;
  readonly line: number;
  readonly what: string;
}

/** A declared value exists only for the compiler. */
export const DECLARATION: RegExp = /^declare /m;

const LANGUAGES: Readonly<Record<string, Snippet['language']>> = {
  ts: 'ts',
  typescript: 'ts',
  js: 'mjs',
  javascript: 'mjs',
  mjs: 'mjs',
  cjs: 'cjs',
};

export function extract(file: string, page: string): { snippets: Snippet[]; misuses: Misuse[] } {
  const snippets: Snippet[] = [];
  const misuses: Misuse[] = [];
  for (const fence of fences(page)) {
    const [word = '', ...rest] = fence.info.split(/[\s{]+/);
    const language = LANGUAGES[word.toLowerCase()];
    if (language === undefined) continue;

    const marker = rest.join(' ');
    const lines = fence.lines.map((text, index) => ({ text, line: fence.line + 1 + index }));

    const misuse = (what: string): void => {
      misuses.push({ file, line: fence.line, what });
    };

    const [, kind, reason] = /^(fragment|compiled)\b:?\s*(.*)$/.exec(marker) ?? [];
    if (kind !== undefined && reason!.length < 8) {
      misuse(`is marked "${kind}" and gives no reason`);
    } else if (kind === 'fragment') {
      // Fragments are not checked.
    } else if (/^continued\b/.test(marker)) {
      const before = snippets.pop();
      if (before === undefined || before.language !== language) {
        misuse('continues nothing: no snippet before it in the same language');
      } else {
        snippets.push({ ...before, lines: [...before.lines, ...lines] });
      }
    } else {
      snippets.push({ file, line: fence.line, language, run: kind !== 'compiled', lines });
    }
  }
  return { snippets, misuses };
}

/** Returns the programs in the `@example` blocks of a source file. Only complete ones that state their output are run. */
export function extractExamples(file: string, source: string): { snippets: Snippet[]; misuses: Misuse[] } {
  // Everything else becomes an empty line, so that findings keep the line numbers of the source file.
  let inExample = false;
  const lines = source.split(/\r?\n/).map((line) => {
    const text = /^\s*\*(?: (.*))?$/.exec(line);
    if (text === null) {
      inExample = false;
    } else if (text[1]?.startsWith('@')) {
      inExample = text[1].startsWith('@example');
    }
    return inExample ? (text?.[1] ?? '') : '';
  });

  const { snippets, misuses } = extract(file, lines.join('\n'));
  const isRunnable = (snippet: Snippet): boolean =>
    snippet.run && promises(snippet).length > 0 && !snippet.lines.some(({ text }) => DECLARATION.test(text));
  return { snippets: snippets.map((snippet) => ({ ...snippet, language: 'ts', run: isRunnable(snippet) })), misuses };
}

interface Fence {
  readonly info: string;
  readonly line: number;
  readonly lines: readonly string[];
}

/**
 * Finds CommonMark fenced code blocks. A fence has three or more backticks or tildes, and may be indented or in a list
 * item. The closing fence must be at least as long as the opening one.
 */
function* fences(page: string): Generator<Fence> {
  let open: { indent: number; marks: string; info: string; line: number; lines: string[] } | undefined;
  for (const [index, text] of page.split(/\r?\n/).entries()) {
    if (open === undefined) {
      const match = /^(\s*)(?:[-*+]\s+|\d+\.\s+)?(`{3,}|~{3,})\s*([^`]*)$/.exec(text);
      if (match) {
        open = { indent: match[1]!.length, marks: match[2]!, info: match[3]!.trim(), line: index + 1, lines: [] };
      }
      continue;
    }

    const closing = text.trim();
    if (closing.startsWith(open.marks) && closing === open.marks[0]!.repeat(closing.length)) {
      yield open;
      open = undefined;
    } else {
      open.lines.push(text.slice(Math.min(open.indent, text.length - text.trimStart().length)));
    }
  }
}

/** Returns the expected output: the text after `// →` on each line that prints, in order. */
export function promises(snippet: Snippet): { text: string; line: number }[] {
  return snippet.lines.flatMap(({ text, line }) => {
    const match = /console\.log\(.*\/\/\s*(?:→|->|=>)\s*(.+?)\s*$/.exec(text);
    return match ? [{ text: match[1]!, line }] : [];
  });
}

/** Checks that the expected lines appear in the program's output, in order. */
export function outputMismatches(snippet: Snippet, stdout: string): Finding[] {
  const printed = stdout
    .trimEnd()
    .split('\n')
    .map((line) => line.trim());
  let next = 0;

  for (const { text, line } of promises(snippet)) {
    const found = printed.indexOf(text, next);
    if (found === -1) {
      const what = `promises "${text}", and it printed "${printed.slice(next).join('" "')}"`;
      return [{ at: `${snippet.file}:${line}`, what, todo: 'write after the arrow what the line prints' }];
    }
    next = found + 1;
  }

  return [];
}
