import { expect, test } from 'vitest';
import { changelogPage } from '../build/changelog.ts';

function releasesOf(changelogs: Record<string, string>): string[] {
  const page = changelogPage(new Map(Object.entries(changelogs)));
  return page.slice(page.indexOf('## ')).split('\n').filter(Boolean);
}

test('each change appears once with its packages, and the newest release comes first', () => {
  const lines = releasesOf({
    '.': '# All\nAn introduction.\n## 0.9.0\n### Patch Changes\n- Everywhere.\n',
    'packages/a': '# a\n## 0.10.0\n## 0.9.0\n### Patch Changes\n- Shared.\n  - A detail.\n',
    'packages/b': '# b\n## 0.9.0\n### Minor Changes\n- Shared.\n  - A detail.\n',
    'apps/c': '# c\n## 0.10.0\n### Patch Changes\n- Newer.\n## Other changes\nSee elsewhere.\n',
  });
  expect(lines).toEqual([
    '## 0.10.0',
    '### Fixes and small changes',
    '- **c:** Newer.',
    '## 0.9.0',
    '### Features and changes',
    '- **b, a:** Shared.',
    '  - A detail.',
    '### Fixes and small changes',
    '- **All packages:** Everywhere.',
  ]);
});

test('the changes to check before an upgrade come first, whichever package has them', () => {
  const lines = releasesOf({
    'packages/a': '## 0.1.0\n### Minor Changes\n- Loud.',
    'packages/b': '## 0.1.0\n### Before You Upgrade\n- Silent.',
  });
  expect(lines.slice(1)).toEqual([
    '### Before you upgrade',
    '- **b:** Silent.',
    '### Features and changes',
    '- **a:** Loud.',
  ]);
});

test("a note that the packages share appears once, and its links lead to the site's pages", () => {
  const changelog = '# a\n## 0.1.0\nSee [more](../../apps/docs/guide/a.md).';
  const lines = releasesOf({ 'packages/a': changelog, 'apps/b': changelog });
  expect(lines).toEqual(['## 0.1.0', 'See [more](../guide/a.md).']);
});

test('an unknown heading is an error, so that its changes are not dropped', () => {
  expect(() => releasesOf({ 'packages/a': '## 0.1.0\n### Notes\n- One.' })).toThrow('unknown heading "Notes"');
});
