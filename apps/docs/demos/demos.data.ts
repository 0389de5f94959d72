/** The demos by group. Each is a folder, described by the frontmatter of its page. */
import { createContentLoader } from 'vitepress';
import { type Group, type GroupedPage, inGroups } from '../.vitepress/groups.ts';
import { thumbnail } from '../.vitepress/theme/thumbnails.ts';

export interface DemoEntry extends GroupedPage {
  readonly lead: string;
  readonly package: string;
  /** The contents of an SVG element. */
  readonly thumbnail: string;
}

declare const data: Group<DemoEntry>[];

export { data };

export default createContentLoader('demos/*/index.md', {
  transform: (pages): Group<DemoEntry>[] =>
    inGroups(
      pages.map(({ url, frontmatter }) => ({
        url,
        title: frontmatter['title'],
        group: frontmatter['group'],
        order: frontmatter['order'] ?? 100,
        lead: frontmatter['lead'],
        package: frontmatter['package'],
        thumbnail: thumbnail(url.split('/')[2]!),
      })),
    ).filter((group) => group.pages.length > 0),
});
