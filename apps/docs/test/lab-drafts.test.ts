import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { RELEASED_STORAGE, RELEASED_VERSIONS } from './lab/released-drafts.ts';

let stored: Map<string, string>;
let quota: number;

const sizeOf = (items: Map<string, string>): number => [...items].flat().join('').length;

beforeEach(() => {
  stored = new Map(Object.entries(RELEASED_STORAGE));
  quota = Number.POSITIVE_INFINITY;
  vi.stubGlobal('localStorage', {
    getItem: (key) => stored.get(key) ?? null,
    removeItem: (key) => stored.delete(key),
    setItem(key, text) {
      if (sizeOf(new Map(stored).set(key, text)) > quota) throw new DOMException('full', 'QuotaExceededError');
      stored.set(key, text);
    },
  });
});
afterEach(() => vi.unstubAllGlobals());

/** Loads the modules again, as a reload of the page does. */
async function reload() {
  vi.resetModules();
  const { load, isSaved } = await import('../runner/storage.ts');
  const drafts = await import('../course/lab/components/drafts.ts');
  return {
    ...drafts,
    isSaved: () => isSaved(drafts.DRAFT_KEY),
    replace(text: string | null) {
      drafts.keepDraft();
      drafts.saveDraft(text);
    },
    /** Returns the draft, and each version that restoring leads to. */
    versions() {
      const seen = new Set();
      for (; !seen.has(load(drafts.DRAFT_KEY)); drafts.restoreDraft()) seen.add(load(drafts.DRAFT_KEY));
      return [...seen];
    },
  };
}

test('the draft and the earlier versions of release 0.9.0 open whole', async () => {
  expect((await reload()).versions()).toEqual(RELEASED_VERSIONS);
});

test('no number of replacements loses a version', async () => {
  const page = await reload();
  const files = Array.from({ length: 30 }, (_, i) => `// File ${i}`);
  for (const text of [...files, null]) page.replace(text);
  expect((await reload()).versions()).toEqual([null, ...files.toReversed(), ...RELEASED_VERSIONS]);
});

test.each([
  ['Reset', (page) => page.replace(null)],
  ['a short file', (page) => page.replace('x')],
  ['a long file', (page) => page.replace('x'.repeat(500))],
  ['restoring', (page) => page.restoreDraft()],
])('%s and a keystroke lose no version if the storage is full or nearly full', async (_, act) => {
  for (const free of [0, 10, 100]) {
    stored = new Map(Object.entries(RELEASED_STORAGE));
    quota = sizeOf(stored) + free;
    const page = await reload();
    act(page);
    page.saveDraft('y');

    const expected = page.isSaved() ? ['y', ...RELEASED_VERSIONS] : RELEASED_VERSIONS;
    expect((await reload()).versions().sort()).toEqual(expected.toSorted());
  }
});

test('a draft that did not fit is saved with the next edit once there is space', async () => {
  quota = sizeOf(stored);
  const page = await reload();
  page.replace('x');
  expect(page.isSaved()).toBe(false);

  quota = Number.POSITIVE_INFINITY;
  page.saveDraft('xy');
  expect(page.isSaved()).toBe(true);
  expect((await reload()).versions()).toEqual(['xy', ...RELEASED_VERSIONS]);
});
