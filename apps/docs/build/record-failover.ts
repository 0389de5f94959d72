/**
 * Records the README's animation, `docs/failover.gif`, from the guided tour of the Raft demo. It needs `chromium` and
 * `ffmpeg` on the PATH. Run `pnpm --filter @dsys/docs record-failover`, which builds the demos first.
 *
 * The page's timers and CSS animations advance by a fixed step per frame, so a slow machine drops no frames.
 */
import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { chromium, type Page } from 'playwright-core';
import { DOCS, ROOT } from './paths.ts';
import { serve } from './serve.ts';

const OUTPUT = join(ROOT, 'docs/failover.gif');
const MAX_BYTES = 500_000;
const FRAME_MS = 100;
const MAX_FRAMES = 300;
/** The recording starts at this chapter of the tour, and stops before the caption of the next one. */
const CHAPTER = 'Crash';
const NEXT_CAPTION = 'A partition';
/** Hides the controls, which do nothing in an image. */
const STYLE = `
  .kit-time, .kit-status, .player-controls, [aria-label="Guided tour"] { display: none !important; }
  .kit-now { position: static !important; }
  .kit-sentence { font-size: 20px !important; }
`;

/** Opens the demo with a paused clock, and starts to play the chapter. */
async function startChapter(page: Page, url: string): Promise<void> {
  await page.clock.install();
  await page.goto(`${url}demos/raft/index.html`);
  const chapter = page.getByRole('list', { name: 'Guided tour' }).getByRole('button', { name: CHAPTER });
  await chapter.waitFor();
  await page.clock.pauseAt((await page.evaluate(() => Date.now())) + 60_000);
  await chapter.press('Enter');
  // A chapter opens after its first move. Step back to show the cluster before the crash.
  await page.getByRole('button', { name: 'Back' }).press('Enter');
  await page.getByRole('button', { name: 'Play' }).press('Enter');
  await page.addStyleTag({ content: STYLE });
}

/** Advances the page by one frame. Playwright's clock does not control CSS animations, so they are stepped here. */
async function advance(page: Page): Promise<void> {
  await page.clock.runFor(FRAME_MS);
  await page.evaluate((stepMs) => {
    for (const animation of document.getAnimations()) {
      const elapsedMs = animation.playState === 'paused' ? Number(animation.currentTime) : 0;
      animation.pause();
      animation.currentTime = elapsedMs + stepMs;
    }
  }, FRAME_MS);
}

/** Saves the caption, the cluster and the logs as numbered PNG files. */
async function saveFrames(page: Page, folder: string): Promise<void> {
  const caption = page.locator('.kit-sentence');
  const top = (await caption.boundingBox())!.y - 12;
  const parts = (await page.locator('.player-parts').boundingBox())!;
  const clip = { x: parts.x - 16, y: top, width: parts.width + 32, height: parts.y + parts.height - top };
  for (let frame = 0; frame < MAX_FRAMES; frame++) {
    await advance(page);
    if ((await caption.textContent())!.startsWith(NEXT_CAPTION)) return;
    await page.screenshot({ path: join(folder, `${frame}.png`), clip });
  }
  throw new Error(`No caption began with "${NEXT_CAPTION}". Update NEXT_CAPTION to match demos/raft/tour.ts.`);
}

/** Assembles the frames. One small palette without dithering keeps the differences between frames small. */
function writeGif(folder: string): void {
  const gif = join(folder, 'failover.gif');
  const input = ['-framerate', String(1000 / FRAME_MS), '-i', join(folder, '%d.png')];
  const holdEnds = 'tpad=start_mode=clone:start_duration=1:stop_mode=clone:stop_duration=1';
  const palette = 'split[a][b];[a]palettegen=max_colors=64[p];[b][p]paletteuse=dither=none';
  execFileSync('ffmpeg', ['-loglevel', 'error', ...input, '-vf', `${holdEnds},${palette}`, gif]);
  const { size } = statSync(gif);
  if (size >= MAX_BYTES) throw new Error(`The animation has ${size} bytes; the limit is ${MAX_BYTES}. Raise FRAME_MS.`);
  copyFileSync(gif, OUTPUT);
  console.log(`Wrote ${OUTPUT} (${Math.round(size / 1000)} kB).`);
}

const executablePath = execFileSync('which', ['chromium'], { encoding: 'utf8' }).trim();
const browser = await chromium.launch({ executablePath, args: ['--disable-gpu', '--disable-lcd-text'] });
const site = await serve({ folder: join(DOCS, '.vitepress/first'), port: 0 });
const folder = mkdtempSync(join(tmpdir(), 'dsys-failover-'));
try {
  const page = await browser.newPage({ viewport: { width: 1000, height: 800 }, colorScheme: 'light' });
  await startChapter(page, site.url);
  await saveFrames(page, folder);
  writeGif(folder);
} finally {
  await browser.close();
  await site.close();
  rmSync(folder, { recursive: true });
}
