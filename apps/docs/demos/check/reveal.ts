/** Room beside the bar in pixels, because its label may be longer. */
const MARGIN = 40;

/** Scrolls a time line sideways, and no further than necessary, until its first refused operation is in view. */
export function revealRefused(scroller: HTMLElement): void {
  scroller.scrollLeft = 0;
  const bar = scroller.querySelector('.line-bar.refused .body')?.getBoundingClientRect();
  if (bar === undefined) return;

  // Of a bar that is wider than the view, the label at its start matters most.
  const view = scroller.getBoundingClientRect();
  scroller.scrollLeft = Math.min(bar.right + MARGIN - view.right, bar.left - MARGIN - view.left);
}
