/**
 * Turns `<!-- widget: NAME -->` and the paragraph after it into a widget with a caption. Other Markdown viewers hide
 * the comment, and show the caption as an ordinary paragraph.
 */
import type { MarkdownRenderer } from 'vitepress';
import { WIDGETS } from '../demos/widgets/registry.ts';

const MARKER = /^<!--\s*widget:\s*(.*?)\s*-->\s*$/;

/** The markdown-it plugin. An unknown widget or a missing caption is an error. */
export function guideWidgets(md: MarkdownRenderer): void {
  md.core.ruler.push('guide_widgets', ({ tokens, env }) => {
    for (const [i, marker] of tokens.entries()) {
      const name = marker.type === 'html_block' ? MARKER.exec(marker.content)?.[1] : undefined;
      if (name === undefined) continue;
      if (!Object.hasOwn(WIDGETS, name))
        throw new Error(`${env.relativePath} has the unknown widget "${name}"; add it to demos/widgets/registry.ts`);
      const [open, , close] = tokens.slice(i + 1, i + 4);
      if (open?.type !== 'paragraph_open')
        throw new Error(`The widget "${name}" in ${env.relativePath} has no caption; write a paragraph after it`);
      marker.content = '';
      Object.assign(open, { type: 'html_block', content: `<WidgetFigure name="${name}">` });
      Object.assign(close!, { type: 'html_block', content: '</WidgetFigure>\n' });
    }
  });
}
