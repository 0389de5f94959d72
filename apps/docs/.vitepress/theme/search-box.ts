/** The functions that `search/config.ts` adds to VitePress's search box. */
export { rank } from '../search/ranking.ts';

/** Adds the type and description of each option and field to a page's excerpts, which are HTML by anchor. */
export function addRowExcerpts(page: Element, excerpts: Map<string, string>): void {
  for (const anchor of page.querySelectorAll('.field-table td:first-child > [id]')) {
    const [, ...cells] = anchor.closest('tr')!.cells;
    excerpts.set(anchor.id, `<p>${cells.map((cell) => cell.innerHTML).join(' · ')}</p>`);
  }
}
