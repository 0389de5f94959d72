/**
 * Finds comment sentences that appear to have no subject. They are reported as hints instead of errors, because some
 * matches are valid sentences.
 */
import ts from 'typescript';
import { placeOf, type Repository } from '../workspace.js';

/** Matches a sentence that starts with one of these words and is not a question. */
const WITHOUT_SUBJECT = /(?:^|[.!?:] )(Who|Whoever|What|Of) [^.!?]*(?:[.!]|$)/g;

/** Returns the location (`path:line`) and first words of each match, in file order. */
export function sentencesWithoutSubject({ files, text, source }: Repository): { at: string; begins: string }[] {
  const found: { at: string; begins: string }[] = [];
  for (const file of files) {
    if (!/^(?:packages|apps)\/[^/]+\/src\/.*\.ts$/.test(file)) continue;

    const parsed = source(file);
    for (const { pos, end } of commentsIn(parsed)) {
      const prose = text(file)
        .slice(pos, end)
        .replace(/^\/\*\*?|\*\/$|^\/\/ ?/g, '')
        .replace(/\n\s*(?:\*|\/\/) ?/g, ' ')
        .trim();
      for (const [sentence] of prose.matchAll(WITHOUT_SUBJECT)) {
        found.push({ at: placeOf(parsed, pos), begins: sentence.replace(/^[.!?:] /, '').slice(0, 60) });
      }
    }
  }
  return found;
}

/** Returns a file's comments. Consecutive line comments count as one. */
function commentsIn(parsed: ts.SourceFile): Iterable<{ readonly pos: number; readonly end: number }> {
  const code = parsed.text;
  const found = new Map<number, ts.CommentRange>();

  const visit = (node: ts.Node): void => {
    const around = [ts.getLeadingCommentRanges(code, node.pos), ts.getTrailingCommentRanges(code, node.end)];
    for (const comment of around.flatMap((ranges) => ranges ?? [])) found.set(comment.pos, comment);
    ts.forEachChild(node, visit);
  };

  visit(parsed);
  const joined: { pos: number; end: number; isLine: boolean }[] = [];
  for (const { pos, end, kind } of [...found.values()].sort((a, b) => a.pos - b.pos)) {
    const isLine = kind === ts.SyntaxKind.SingleLineCommentTrivia;
    const last = joined.at(-1);
    if (isLine && last?.isLine && code.slice(last.end, pos).trim() === '') {
      last.end = end;
    } else {
      joined.push({ pos, end, isLine });
    }
  }

  return joined;
}
