/** Renders parts of doc comments as Markdown. */
import {
  Comment,
  type CommentDisplayPart,
  type DeclarationReflection,
  makeRecursiveVisitor,
  type SomeType,
} from 'typedoc';
import type { MarkdownThemeContext } from 'typedoc-plugin-markdown';
import { commentOf } from './symbols.ts';

/** Joins blocks of Markdown, and skips empty ones. */
export function blocks(...parts: readonly string[]): string {
  return parts.filter((part) => part !== '').join('\n\n');
}

export function textOf({ partials }: MarkdownThemeContext, parts: CommentDisplayPart[] = []): string {
  return parts.length === 0 ? '' : partials.comment(new Comment(parts)).trim();
}

/** Returns the contents of all tags with this name. */
export function tagText(context: MarkdownThemeContext, comment: Comment, tag: `@${string}`): string {
  return blocks(...comment.getTags(tag).flatMap(({ name = '', content }) => [name, textOf(context, content)]));
}

/** Returns the summary and the tags, except those that the caller shows separately. */
export function descriptionOf(context: MarkdownThemeContext, comment: Comment, except: readonly string[] = []): string {
  const tags = comment.blockTags
    .filter(({ tag }) => !['@category', '@group', ...except].includes(tag))
    .map(({ tag, content }) => {
      const label = tag === '@defaultValue' ? 'Default' : tag[1]!.toUpperCase() + tag.slice(2);
      return labelled(label, textOf(context, content));
    });
  return blocks(textOf(context, comment.summary), ...tags);
}

/** Puts a label before Markdown, on the same line if that starts with a sentence. */
export function labelled(label: string, body: string): string {
  return body && `**${label}:**${/^(```|<div|<pre|[-|] )/.test(body) ? '\n\n' : ' '}${body}`;
}

export function firstSentence(context: MarkdownThemeContext, symbol: DeclarationReflection): string {
  const [paragraph = ''] = textOf(context, commentOf(symbol).summary).split('\n\n');
  return /^(?:`[^`]*`|[^`])*?\.(?=\s+[A-Z`[])/.exec(paragraph)?.[0] ?? paragraph.replace(/:$/, '.');
}

/** Describes the documented fields of the object literals in a type, and the parameters of its callbacks. */
export function fieldNotes(context: MarkdownThemeContext, type: SomeType | undefined, prefix = ''): string[] {
  const notes: string[] = [];
  const visitor = makeRecursiveVisitor({
    reflection({ declaration }) {
      for (const { parameters = [], comment } of declaration.signatures ?? []) {
        for (const { name, comment: about } of parameters)
          if (about) notes.push(`\`${name}\`: ${textOf(context, about.summary)}`);
        if (comment?.getTag('@returns') && declaration.parent?.comment)
          notes.push(labelled('Returns', tagText(context, comment, '@returns')));
      }
      for (const field of declaration.children ?? []) {
        const description = descriptionOf(context, commentOf(field)).replace(/\s+/g, ' ');
        if (description) notes.push(`\`${prefix}${field.name}\`: ${description}`);
        notes.push(...fieldNotes(context, field.type, `${prefix}${field.name}.`));
      }
    },
  });
  type?.visit(visitor);
  return [...new Set(notes)];
}

export function list(items: readonly string[]): string {
  return items.map((item) => `- ${item}`).join('\n');
}

/** Returns a table in an element with this class, without its empty columns. */
export function table(className: string, headings: readonly string[], rows: readonly (readonly string[])[]): string {
  if (rows.length === 0) return '';
  const isUsed = headings.map((_, i) => rows.some((row) => row[i]));
  const lines = [headings, headings.map(() => '---'), ...rows]
    .map((row) => row.filter((_, i) => isUsed[i]))
    .map((row) => `| ${row.map(tableCell).join(' | ')} |`);
  return blocks(`<div class="${className}">`, lines.join('\n'), '</div>');
}

/** A cell has only one line, so it cannot hold a Markdown list. */
function htmlList(markdown: string): string {
  const items = markdown.split(/^- /m).slice(1);
  return `<ul>${items.map((item) => `<li>${item.trim()}</li>`).join('')}</ul>`;
}

function tableCell(markdown: string): string {
  if (markdown.includes('```')) throw new Error(`A table cell cannot hold a code block; use @example in: ${markdown}`);
  return markdown
    .replace(/(?:^- .*(?:\n +\S.*)*\n?)+/gm, htmlList)
    .replace(/\s+/g, ' ')
    .replace(/(?<!\\)\|/g, '\\|')
    .trim();
}
