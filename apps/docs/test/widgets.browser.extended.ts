/** The widgets in the built guides: where they are, what they cost to load, and that a keyboard operates them. */
import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { CHROMIUM, describeWith } from '@dsys/machine-kit';
import type { Locator, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { guides } from '../.vitepress/pages.ts';
import { DOCS } from '../build/paths.ts';
import { WIDGETS } from '../demos/widgets/registry.ts';
import { axe } from './axe.ts';
import { openPage, openSite, overflow, type Site, visit, visitWithoutTime } from './browser.ts';

const MAX_FIRST_LOAD_BYTES = 305_000;
const SCREEN_HEIGHT = 800;
const PHONE = { width: 360, colorScheme: 'light' } as const;
const DESKTOP = { width: 1400, colorScheme: 'dark' } as const;

/** Every guide in these groups of the sidebar explains a concept, unless it is listed as a manual. */
const CONCEPT_GROUPS = ['Hash ring', 'Sketches', 'Consensus', 'Theory', 'Testing'];
const MANUALS = [
  'add-or-remove-a-server',
  'chaos',
  'checking-histories',
  'cli',
  'dialects',
  'load-balancer',
  'pool',
  'sketches',
  'unit-tests',
];
const OTHER_CONCEPTS = ['distributed-lock', 'how-a-protocol-runs', 'quorum-store', 'shards'];

/** Presses Next until the last step. */
const STEPS = Symbol('steps');
/** A button's name, a radio group and its value, text to type, or a pattern that the status must match. */
type Instruction = typeof STEPS | string | [group: string, value: string] | { type: string } | RegExp;

const USES: Record<string, Instruction[]> = {
  'ring-lookup': ['Another key', { type: 'user:42' }, /hashes to 74\.7 %/],
  'ring-movement': [['Nodes', '5'], /ring moves 1?\d of 60 keys, and hash % n moves [45]\d/],
  'ring-balance': [['Virtual nodes', '512'], /holds 1\.0\d times/],
  'bloom-bits': [
    ['Hashes', '3'],
    { type: '<b>owl' },
    /“<b>owl” is certainly absent/,
    'Add',
    /was added/,
    'Find a false positive',
    /never added/,
    'Reset',
  ],
  'bloom-hashes': [{ type: 'many' }, /Enter a number/, { type: '3000' }, /with 2 hashes/],
  'bloom-size': [{ type: '0' }, /Enter a number/, { type: '200,000,000' }, ['Rate', '0.1 %'], /422 MB/],
  'cms-row': [{ type: '' }, /Type some/, { type: 'a a' }, /exact/, { type: 'a b c d e' }, /shares its counter/],
  'cms-counters': [
    { type: 'tea' },
    'Add',
    /= 4\. That is exact/,
    'Add 10 others',
    'Add 10 others',
    'Add 10 others',
    /true count is 4/,
    'Reset',
  ],
  'cms-noise': [{ type: 'a b a' }, /Your text has 2/, { type: '' }, ['Width', '1,024'], /and 0 % for the rarest/],
  'hll-zeros': [{ type: '<b>owl' }, 'Add', 'Add', /After 5 visits.* is 4\./, 'Add 100 others', /is 104\./, 'Reset'],
  'hll-registers': [{ type: 'owl' }, ['Visitors', '100,000'], /already holds.*estimate is (?:[89]|1[012])\d,/],
  'hll-merge': [{ type: 'ann bob' }, /true number is 5/, { type: 'ann owl' }, /true number is 6/],
  'raft-election': [['Candidates', 'one'], STEPS, /leads term 2/, ['Candidates', 'three'], STEPS, /wins term 3/],
  'raft-replication': [['Followers down', '0'], STEPS, /commit index/, ['Followers down', '2'], STEPS, /uncommitted/],
  'raft-failover': [STEPS, /All logs match/, 'Back', /commits “b”/],
  'raft-partition': [STEPS, /steps down/],
  'raft-snapshot': [STEPS, /after the snapshot/],
  'raft-members': [STEPS, /final configuration/],
  'paxos-ballot': [STEPS, /announces the decision/],
  'paxos-adoption': [STEPS, /Red is chosen again/],
  'paxos-duel': [STEPS, /backs off/],
  'paxos-no-prepare': [
    'Send red to a1',
    'Send red to a2',
    /chosen red/,
    'Send blue to a2',
    'Send blue to a3',
    /Both values/,
    'Send red to a3',
    /already voted/,
    'Reset',
  ],
  'multi-paxos-slots': [STEPS, /slot 2/],
  'multi-paxos-takeover': [STEPS, /n3 leads/],
  'pbft-phases': [STEPS, /the house is Ann’s/],
  'generals-traitor': [
    ['Number of generals', '4'],
    STEPS,
    /as ordered/,
    ['Number of generals', '3'],
    STEPS,
    /requires 4 generals/,
  ],
  'flp-cycle': [STEPS, /never decide/],
  'cap-partition': [STEPS, /Both stores give 2/, 'Back', 'Back', /gives 1, which is stale; Raft can’t answer/],
  'cap-quorums': [['Read quorum R', '1'], /not consistent/, ['Read quorum R', '2'], /not available/],
  'lock-lease': [STEPS, /old lease has ended/],
  'lock-fencing': [['Token check', 'on'], STEPS, /rejects it/, ['Token check', 'off'], /overwrites newer data/],
  'wal-crash': ['Flush', 'Append', 'Append', 'Cut the power', /replays 2 records.*erased 2/],
  'isolation-levels': [['T0 reads x as', '[2]'], /is serializable/, ['T0 reads x as', '[ ]'], /write skew/],
  'simulation-seeds': [
    ['The bug is', 'present'],
    'Find a failing seed',
    /fails after/,
    ['The bug is', 'fixed'],
    'Find a failing seed',
    /All 12 seeds pass/,
  ],
  'shards-transfer': [
    ['Caller stops', 'before commit'],
    STEPS,
    /No money has moved/,
    ['Caller stops', 'after commit'],
    STEPS,
    /transfer is complete/,
  ],
  'quorum-siblings': [STEPS, /replaces the siblings/],
  'quorum-repair': [STEPS, /repairs n3/],
  'quorum-handoff': [STEPS, /hands off its hint/],
  'quorum-overlap': [['Read quorum R', '1'], /stale/, ['Read quorum R', '3'], /at least 2 replicas/],
};

const GUIDES = guides().map(({ url, group }) => {
  const name = basename(url, '.html');
  const markdown = readFileSync(join(DOCS, `guide/${name}.md`), 'utf8');
  const isConcept = OTHER_CONCEPTS.includes(name) || (CONCEPT_GROUPS.includes(group!) && !MANUALS.includes(name));
  const widgets = [...markdown.matchAll(/^<!-- widget: (\S+) -->/gm)].map((match) => match[1]!);
  return { name, isConcept, widgets, hasScript: markdown.includes('<script setup'), length: markdown.length };
});
/** The remaining guides differ only in their text, so the three longest ones bound their size. */
const VISITED = GUIDES.toSorted((a, b) => b.length - a.length).filter(
  ({ isConcept, widgets, hasScript }, i) => isConcept || widgets.length > 0 || hasScript || i < 3,
);

const gzippedBytes = (path: string): number => gzipSync(readFileSync(join(DOCS, '.vitepress/dist', path))).length;
const boxOf = async (element: Locator) => (await element.boundingBox())!;

async function resize(page: Page, { width, colorScheme }: typeof PHONE | typeof DESKTOP): Promise<void> {
  await page.emulateMedia({ colorScheme });
  await page.setViewportSize({ width, height: SCREEN_HEIGHT });
  await page.waitForFunction((isDark) => {
    const waiting = [...document.querySelectorAll('.kit-place.waiting')].map((place) => place.getBoundingClientRect());
    const isLoaded = waiting.every(({ top, bottom }) => top >= innerHeight || bottom <= 0);
    return isLoaded && document.fonts.status === 'loaded' && document.documentElement.matches('.dark') === isDark;
  }, colorScheme === 'dark');
}

async function scrollTo(page: Page, name: string): Promise<Locator> {
  const widget = page.locator(`[data-widget=${name}] > .kit-place`);
  await widget.evaluate((element) => element.scrollIntoView());
  await widget.locator('.widget-frame').waitFor();
  return widget;
}

/** Follows the widget's instructions by keyboard, and returns its greatest height in rem. */
async function operate(page: Page, name: string): Promise<number> {
  const widget = await scrollTo(page, name);
  const heights = [(await boxOf(widget)).height];
  async function press(control: Locator): Promise<void> {
    await control.press('Space');
    heights.push((await boxOf(widget)).height);
  }
  for (const use of USES[name]!) {
    if (use === STEPS) {
      const next = widget.locator('.widget-steps .primary');
      do await press(next);
      while ((await next.textContent()) === 'Next');
    } else if (use instanceof RegExp)
      await expect
        .poll(() => widget.locator('[role=status]').textContent(), { message: name, timeout: 20_000 })
        .toMatch(use);
    else if (typeof use === 'string') await press(widget.getByRole('button', { name: use, exact: true }));
    else if (Array.isArray(use))
      await press(widget.getByRole('radiogroup', { name: use[0] }).getByLabel(use[1], { exact: true }));
    else await widget.getByRole('textbox').first().fill(use.type);
  }
  return Math.max(...heights) / 16;
}

describeWith([CHROMIUM], 'the widgets in a browser', () => {
  let site: Site;
  beforeAll(async () => {
    site = await openSite();
  });
  afterAll(() => site?.close());

  test('every widget is in a guide, and has instructions in this file', () => {
    const names = new Set(Object.keys(WIDGETS));
    expect(new Set(GUIDES.flatMap(({ widgets }) => widgets))).toEqual(names);
    expect(new Set(Object.keys(USES))).toEqual(names);
  });

  test.for(VISITED)(
    '$name loads under 305 kB, is illustrated early, and its widgets work in their reserved space',
    async ({ name, isConcept, widgets }, { annotate }) => {
      const viewport = { width: DESKTOP.width, height: SCREEN_HEIGHT };
      const { page, requests, close } = await openPage(site, { reducedMotion: 'reduce', viewport });
      await visit(page, `${site.url}guide/${name}.html`);
      // With reduced motion, every element has a very short transition, which makes a change of colours slow.
      await page.addStyleTag({ content: '*, ::before, ::after { transition: none !important }' });
      for (const look of [DESKTOP, PHONE]) {
        await resize(page, look);
        if (!isConcept) continue;
        const figures = page.locator('.widget > .kit-place, .guide-figure');
        expect(await figures.count(), 'widgets and figures of a concept guide').toBeGreaterThan(0);
        const { y, height } = await boxOf(figures.first());
        expect
          .soft(y + height / 2, `the middle of the first figure at ${look.width} px`)
          .toBeLessThan(2 * SCREEN_HEIGHT);
      }
      const bytes = [...new Set(requests)].reduce((sum, path) => sum + gzippedBytes(path), 0);
      await annotate(`first load: ${Math.round(bytes / 1000)} kB`);
      expect.soft(bytes, 'gzipped bytes of the first load').toBeLessThan(MAX_FIRST_LOAD_BYTES);

      if (widgets.length === 0) return close();
      for (const [i, look] of [PHONE, DESKTOP].entries()) {
        await resize(page, look);
        for (const widget of widgets)
          expect
            .soft(await operate(page, widget), `heightRem[${i}] of ${widget}`)
            .toBeCloseTo(WIDGETS[widget]!.heightRem[i]!);
        expect.soft(await overflow(page)).toBeLessThanOrEqual(0);
        expect.soft(await axe(page, '.widget')).toEqual([]);
      }
      await close();
    },
  );

  test('a widget loads only in view, moves no text, and animates unless motion is reduced', async () => {
    const { page, close } = await openPage(site);
    await visitWithoutTime(page, `${site.url}guide/raft.html`);
    expect(await page.locator('[data-widget=raft-partition] .waiting').count()).toBe(1);
    const before = await boxOf(page.locator('.vp-doc'));
    const widget = await scrollTo(page, 'raft-partition');
    expect((await boxOf(page.locator('.vp-doc'))).height).toBeCloseTo(before.height, 0);

    await widget.getByRole('button', { name: 'Next' }).press('Enter');
    await page.clock.runFor(700);
    expect(await widget.locator('.travels').count()).toBe(2);
    await page.emulateMedia({ reducedMotion: 'reduce' });
    await page.keyboard.press('Enter');
    expect(await widget.locator('.player-node.leads').count()).toBe(2);
    expect(await widget.locator('.travels').count()).toBe(0);
    await close();
  });
});
