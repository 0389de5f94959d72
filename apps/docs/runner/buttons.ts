/**
 * Activates a code block when the reader presses one of its buttons, has a draft of it, or opens a link to it. The rest
 * of the runner loads only then.
 */

import { onContentUpdated } from 'vitepress';
import { isRepeatedClick } from '../demos/kit/click.ts';
import type { CodeBlock } from './code-block.ts';
import { DAMAGED_LINK, hasProgram, readFragment } from './link.ts';
import { draftKey, load } from './storage.ts';

const blocks = new Map<HTMLElement, CodeBlock>();

const allBars = (): HTMLElement[] => [...document.querySelectorAll<HTMLElement>('main .run-bar')];

/** Returns the bars of all blocks that form one program with this block. */
const programOf = (bar: HTMLElement): HTMLElement[] =>
  allBars().filter(({ dataset }) => dataset['program'] === bar.dataset['program']);

async function activate(bar: HTMLElement, use?: (block: CodeBlock) => void): Promise<void> {
  const module = await import('./code-block.ts').catch(() => null);
  if (!bar.isConnected) return;
  if (module === null) {
    bar.querySelector('.run-status')!.textContent = 'Loading failed. Check your connection, and reload the page.';
    return;
  }

  if (!blocks.has(bar)) blocks.set(bar, new module.CodeBlock(bar, programOf(bar)));
  use?.(blocks.get(bar)!);
}

function onClick(event: MouseEvent): void {
  const { target } = event;
  if (isRepeatedClick(event)) return;
  if (!(target instanceof HTMLElement && target.matches('.run-bar > [data-action]'))) return;
  void activate(target.parentElement!, (block) => {
    if (target.dataset['action'] === 'run') block.runOrStop();
    else block.editor.editOrReset();
  });
}

async function openLink(): Promise<void> {
  const bars = allBars();
  if (!hasProgram(location.hash) || bars.length === 0) return;

  const shared = readFragment(location.hash);
  const target = bars.find(({ dataset }) => dataset['block'] === shared?.fields['block']);
  const program = target ? programOf(target) : [];
  if (shared && target && program[shared.blocks.length - 1] === target) {
    await Promise.all(shared.blocks.map((code, i) => activate(program[i]!, (block) => block.showFromLink(code))));
  } else {
    await activate(target ?? bars[0]!, ({ editor }) => editor.setStatus(DAMAGED_LINK));
  }
  (target ?? bars[0]!).scrollIntoView({ block: 'center' });
}

function onPageChange(): void {
  for (const [bar, block] of blocks) {
    if (bar.isConnected) continue;
    block.dispose();
    blocks.delete(bar);
  }

  for (const bar of allBars()) {
    if (load(draftKey(bar.dataset['block']!)) !== null) void activate(bar);
  }
  void openLink();
}

/** Call this once, in the setup of the root component. */
export function useCodeBlocks(): void {
  addEventListener('click', onClick);
  addEventListener('hashchange', openLink);
  onContentUpdated(onPageChange);
}
