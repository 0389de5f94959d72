/** Checks the pages of the built reference. */
import { readdirSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { CHROMIUM, describeWith } from '@dsys/machine-kit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { MAIN_EXPORTS } from '../build/main-exports.ts';
import { DOCS } from '../build/paths.ts';
import { axe } from './axe.ts';
import { openPage, openSite, overflow, type Site, visit } from './browser.ts';

const SITE = join(DOCS, '.vitepress/dist');
const htmlOf = (path) => readFileSync(join(SITE, path), 'utf8');
const textOf = (path) => /<main.*<\/main>/s.exec(htmlOf(path))![0].replace(/<[^>]*>/g, '');
const headingsOf = (path) => [...htmlOf(path).matchAll(/<h[23] id="([^"]+)"/g)].map(([, id]) => id);
const optionsOf = (path) =>
  [
    ...htmlOf(path)
      .split('<h2 id="types"')[0]!
      .matchAll(/<div class="field-table">.*?<\/div>/gs),
  ].flatMap(([table]) => [...table.matchAll(/<tr>\s*<td><code>(\w+)/g)].map(([, name]) => name));
const pagesIn = (folder) =>
  readdirSync(join(SITE, folder), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.html'))
    .map((name) => join(folder, name).replaceAll('\\', '/'));
/** Returns the texts of the links on a page whose address contains `target`. */
const linkTextsOf = (path: string, target: string): string[] =>
  [...htmlOf(path).matchAll(/<a [^>]*?href="([^"]*)"[^>]*>(.*?)<\/a>/g)]
    .filter(([, href]) => href!.includes(target))
    .map(([, , html]) => html!.replace(/<[^>]*>/g, ''));
const redirectOf = (path) => /location\.replace\('([^']+)'/.exec(htmlOf(path))?.[1];

test("a package's front page is its README, with the main class before its other exports", () => {
  const page = 'reference/hashring/index.html';
  expect(headingsOf(page).join(' ')).toMatch(/quick-start .*limits .*all-exports all-main-api all-entry-points/);
  expect(textOf(page)).toContain('API: Ring · ');
});

test('the front page of the transports leads with their interface, and a link to an implementation', () => {
  expect(textOf('reference/transport/index.html')).toMatch(/API: Transport · .* the guide shows.*Quick start/s);
});

test('the index starts with the main packages', () => {
  expect(textOf('reference/index.html')).toMatch(/Main packages.*transport.*raft.*hll.*Built on.*kv.*Supporting.*wal/s);
});

test('the page of Service starts with an example of call, and its summary with call', () => {
  const [top] = htmlOf('reference/raft/service/interfaces/Service.html').split('<h2 id="properties"');
  expect(top.replace(/<[^>]*>/g, '')).toContain('db.call.add(2)');
  expect(top).toMatch(/summary-table.*href="#call".*href="#read"/s);
});

test('every main export, and what a main factory returns, opens with an example and summarizes its properties', () => {
  const urls = new Map(JSON.parse(readFileSync(join(DOCS, 'reference/exports.json'), 'utf8')));
  const main = Object.entries(MAIN_EXPORTS).flatMap(([pkg, paths]) => paths.map((path) => `${pkg}/${path}`));
  const results = ['hashring/pool/Pool', 'raft/service/ServiceClient', 'pbft/service/PbftMember', 'wal/file/FileLog'];
  for (const symbol of [...main, ...results]) {
    const url = urls.get(`@dsys/${posix.dirname(symbol)} ${posix.basename(symbol)}`);
    const page = `reference/${url.replace('.md', '.html')}`;
    expect(headingsOf(page)[0], symbol).toBe('example');

    const sectionOf = (id) =>
      htmlOf(page)
        .split('<h2 ')
        .find((html) => html.startsWith(`id="${id}"`)) ?? '';
    for (const [, property] of sectionOf('properties').matchAll(/<h3 id="([^"]+)"/g)) {
      expect(sectionOf('member-summary'), symbol).toContain(`href="#${property}"`);
    }
  }
});

test.each([
  ['hashring/classes/Ring', 'with without reweight apply'],
  ['cms/classes/CountMinSketch', 'add addmany remove'],
  ['hll/classes/HyperLogLog', 'tobytes frombytes tojson fromjson'],
  ['paxos/driver/classes/MultiPaxosNode', 'bootstrap restart join'],
])('%s lists %s together', (symbol, methods) => {
  expect(headingsOf(`reference/${symbol}.html`).join(' ')).toContain(methods);
});

test('no example shows a declaration', () => {
  const pages = pagesIn('reference').filter((path) => !redirectOf(path));
  expect(pages.filter((path) => /declare (const|function) /.test(textOf(path)))).toEqual([]);
});

test('every example of the ring and the sketches has a Run button, unless it needs servers, files or Node.js', () => {
  const count = (path, text) => htmlOf(path).split(text).length;
  const pages = ['hashring', 'bloom', 'cms', 'hll']
    .flatMap((pkg) => pagesIn(`reference/${pkg}`))
    .filter((path) => !path.endsWith('index.html'))
    .filter((path) => count(path, 'class="language-ts') > count(path, 'class="run-bar"'));
  expect(pages.map((path) => posix.basename(path, '.html')).sort()).toEqual([
    'NpmBloomFilter',
    'Pool',
    'RingDialect',
    'findParquetBloomFilters',
    'openPool',
    'readParquetBloomFilter',
  ]);
});

test('overloads with one comment are described once, and parameters only if they have a description', () => {
  const text = textOf('reference/hashring/classes/Ring.html');
  expect(text.match(/This computes one hash per virtual node/g)).toHaveLength(1);
  expect(/owner\(key: Key\).*?owners\(\)/s.exec(text)![0]).not.toContain('Parameters');
  expect(text).toContain('out: Array to reuse');
});

test('a method shows the fields of its result, and an error the meaning of its codes', () => {
  expect(optionsOf('reference/cms/classes/CountMinSketch.html')).toEqual(expect.arrayContaining(['lower', 'upper']));
  expect(textOf('reference/hashring/classes/RingError.html')).toMatch(/duplicate-node.*\s+Two nodes/);
});

test.each([
  ['hashring/interfaces/RingOptions', '../classes/Ring.html#type-ringoptions'],
  ['transport/type-aliases/NodeId', '../types.html#type-nodeid'],
  ['paxos/service/classes/NotApplied', '../../../raft/service/classes/NotApplied.html'],
])('the former page %s redirects to its symbol', (symbol, target) => {
  expect(redirectOf(`reference/${symbol}.html`)).toBe(target);
});

// VitePress checks neither fragments nor the links in signatures.
test('every link and redirect to a symbol or its source has its page and anchor', () => {
  const pages = new Map(
    ['reference', 'guide', 'examples', 'source'].flatMap(pagesIn).map((path) => [path, htmlOf(path)]),
  );
  const links = [...pages].flatMap(([path, html]) =>
    [...html.matchAll(/<a [^>]*?href="([^":#]*)(#[^"]*)?"/g)].map(
      ([, file, hash = '']) => (file ? posix.join(posix.dirname(path), file) : path) + hash,
    ),
  );
  const toSymbols = [...new Set(links)].filter((link) =>
    /^reference\/.*((?<!index)\.html|#all-)|\.ts\.html/.test(link),
  );
  const dead = toSymbols.filter((link) => {
    const [file, anchor = 'app'] = link.split('#');
    return !pages.get(file!.replace(/\/$/, '/index.html'))?.includes(` id="${anchor}"`);
  });
  expect(toSymbols.length).toBeGreaterThan(3000);
  expect(dead).toEqual([]);
});

test('the full Ring extends lean.Ring, and no other link on its page leads to the lean class', () => {
  const page = 'reference/hashring/classes/Ring.html';
  expect(textOf(page)).toContain('class Ring&lt;N> extends lean.Ring&lt;N>');
  expect(linkTextsOf(page, 'lean/classes/Ring.html')).toEqual(['lean.Ring']);
});

test.each([
  ['hashring/interfaces/Ranked', 'Ring'],
  ['cms/interfaces/PlainCountMin', 'CountMinSketch'],
])('the subtypes of %s have different names for the full and the lean %s', (symbol: string, name: string) => {
  const page = `reference/${symbol}.html`;
  expect(linkTextsOf(page, `../classes/${name}.html`)).toContain(name);
  expect(linkTextsOf(page, `../lean/classes/${name}.html`)).toEqual([`lean.${name}`]);
});

test.each([
  ['bloom/classes/BloomFilter', 'CoreBloomFilter'],
  ['cms/classes/CountMinSketch', 'PlainCountMin'],
  ['cms/classes/CountMinSketch', 'BaseCountMin'],
  ['hll/classes/HyperLogLog', 'CoreHyperLogLog'],
])('%s links to its own members, and not to those of %s', (symbol: string, base: string) => {
  expect(linkTextsOf(`reference/${symbol}.html`, `${base}.html#`)).toEqual([]);
});

test('an error lists only the codes that it can have, each with its own description', () => {
  const codesOf = (symbol) => headingsOf(`reference/${symbol}.html`).filter((id) => id.startsWith('code-'));
  expect(codesOf('kv/classes/Compacted')).toEqual(['code-compacted']);
  expect(codesOf('wal/classes/DamagedLog')).toEqual(['code-log-damaged']);
  expect(codesOf('raft/service/classes/NotApplied')).toContain('code-conflict');
  expect(codesOf('raft/service/classes/OutcomeUnknown')).not.toContain('code-conflict');
  expect(textOf('reference/raft/service/classes/NotApplied.html')).toMatch(/too-large.*\s+.*a retry would fail too/);
});

test('every symbol shows the version, and links to a guide and to the line that declares it', () => {
  const symbols = pagesIn('reference').filter(
    (path) => !/(index|types|changelog)\.html|^reference\/cli\//.test(path) && !redirectOf(path),
  );
  expect(symbols.length).toBeGreaterThan(500);
  for (const path of symbols) {
    const [origin] = /<p class="origin">.*/.exec(htmlOf(path))!;
    expect(origin, path).toMatch(/Version&nbsp;\d+\.\d+\.\d+.*\/guide\/[\w-]+\.html/);
    const [, listing, line] = /(source\/[^#]+)#(L\d+)/.exec(origin)!;
    const [code] = new RegExp(`id="${line}">.*`).exec(htmlOf(listing))!;
    expect(code, path).toMatch(/>(class|function|interface|const)</);
  }
});

test('a front page shows the version, and the main exports of all entry points', () => {
  expect(textOf('reference/hashring/index.html')).toMatch(/Version&nbsp;\d.*API: Ring · openPool/s);
  expect(textOf('reference/transport/index.html')).toContain('API: Transport · openTcp');
});

test('an example imports from the package of its page', () => {
  expect(textOf('reference/raft/service/classes/NotApplied.html')).toContain(
    "{ NotApplied } from '@dsys/raft/service'",
  );
});

test.each(['raft/driver/classes/RaftNode', 'paxos/driver/classes/MultiPaxosNode'])(
  "the result of propose in %s includes the protocol's own outcomes",
  (symbol) => {
    const [method] = /<h3 id="propose".*?<h3/s.exec(htmlOf(`reference/${symbol}.html`))!;
    expect(method).toMatch(/union-table.*applied.*not-leader/s);
    expect(method).not.toMatch(/\bRefusal\b|Extract/);
  },
);

test('the result types of RaftNode list their outcomes', () => {
  expect(textOf('reference/raft/driver/classes/RaftNode.html')).not.toMatch(/Extract\W+(lt;)?\W*RaftAnswer/);
});

test.each(['raft/driver/classes/RaftNode', 'raft/service/interfaces/Service'])(
  'on() of %s lists its events',
  (symbol) => {
    const [method] = /<h3 id="on".*?<h[23]/s.exec(htmlOf(`reference/${symbol}.html`))!;
    expect(method).toMatch(/Events.*field-table.*clos(ed|ing)/s);
  },
);

test('the sidebars name no base class and no deprecated alias', () => {
  const sidebars = readFileSync(join(DOCS, 'reference/sidebars.json'), 'utf8');
  expect(sidebars).toContain('"BloomFilter"');
  expect(sidebars).not.toMatch(/"(CoreBloomFilter|CoreHyperLogLog|PlainCountMin|Ledger)"/);
});

test.each([
  ['raft/service/functions/replicate', ['state', 'commands', 'queries']],
  ['paxos/service/functions/replicate', ['state', 'commands', 'queries']],
  ['raft/service/functions/connect', ['name', 'members']],
  ['kv/functions/openKv', ['name', 'id', 'members', 'dir']],
])('%s starts with its example, and lists its options once, the essential ones first', (symbol, first) => {
  const page = `reference/${symbol}.html`;
  expect(headingsOf(page).join(' ')).toMatch(/^example signature (parameters )?options/);
  const options = optionsOf(page);
  expect(options.slice(0, first.length).sort()).toEqual(first.toSorted());
  expect(options.filter((name) => name === 'timeoutMs')).toHaveLength(1);
  expect(textOf(page)).toContain('Default:');
});

test.each(['raft/service/functions/replicate', 'pbft/service/functions/replicate', 'kv/functions/openKv'])(
  'every option of %s has a group',
  (symbol) => {
    const groups = headingsOf(`reference/${symbol}.html`).filter((id) => id.startsWith('options-'));
    expect(groups).toContain('options-cluster');
    expect(groups, 'add it to build/option-groups.ts').not.toContain('options-other-options');
  },
);

test('the options that openKv needs only for a cluster say so', () => {
  expect(textOf('reference/kv/functions/openKv.html')).toContain('name required for a cluster');
});

test("a package's sidebar lists each main export once", () => {
  const sidebars = JSON.parse(readFileSync(join(DOCS, 'reference/sidebars.json'), 'utf8'));
  expect(JSON.stringify(sidebars['/reference/hashring/']).match(/"Ring"/g)).toHaveLength(1);
});

test('a signature has no type constraints, and an option has the type that the function gives it', () => {
  const text = textOf('reference/raft/service/functions/replicate.html');
  expect(text).toContain('function replicate&lt;S, C, Q, P, Given, Async>(\n');
  expect(textOf('reference/raft/service/functions/connect.html')).not.toContain('Extract');
  expect(text.split('Overload 2')[0]).not.toMatch(/\bNodeOptions\b/);
});

test('a factory lists its options', () => {
  expect(optionsOf('reference/hashring/classes/Ring.html')).toContain('pointsPerNode');
});

test('no symbol has a collapsed inline type, or a protected or deprecated member', () => {
  // Other packages use `object` as a declared type, or `protected` in an example.
  const symbols = ['reference/hash', 'reference/hashring']
    .flatMap(pagesIn)
    .filter((path) => !path.endsWith('index.html') && redirectOf(path) === undefined);
  expect(symbols.length).toBeGreaterThan(50);
  expect(symbols.filter((path) => /[:=&] object[;,)]|\bprotected \w|Deprecated/.test(textOf(path)))).toEqual([]);
});

test('no page links to a hosted repository', () => {
  expect(pagesIn('.').filter((path) => htmlOf(path).includes('href="https://github.com/dsys/'))).toEqual([]);
});

test('no link to a file of the repository is left as a plain path', () => {
  expect(pagesIn('.').filter((path) => htmlOf(path).includes('<span class="repository-file">'))).toEqual([]);
});

test('the metadata that every page loads does not grow with the reference', () => {
  const [script] = /assets\/chunks\/metadata\.\w+\.js/.exec(htmlOf('index.html'))!;
  expect(readFileSync(join(SITE, script), 'utf8')).not.toContain('_interfaces_');
  expect(htmlOf('reference/hashring/classes/Ring.html')).toContain('All packages');
});

describeWith([CHROMIUM], 'a class page', () => {
  let site: Site;
  beforeAll(async () => {
    site = await openSite();
  });
  afterAll(() => site?.close());

  test.each(['light', 'dark'])("is linked from a guide's code, and links to its source (%s)", async (colorScheme) => {
    const { page, close } = await openPage(site, { colorScheme, viewport: { width: 360, height: 740 } });
    await visit(page, `${site.url}guide/hash-ring.html`);
    await page.locator('pre a.symbol:text-is("Ring")').first().press('Enter');
    await page.waitForURL(`${site.url}reference/hashring/classes/Ring.html`);
    await page.locator('.origin a[href*=".ts.html"]').first().click();
    await page.waitForURL(`${site.url}source/**`);
    expect(await page.locator(':target').textContent()).toMatch(/class Ring\b/);
    expect(await page.locator('html.dark').count()).toBe(Number(colorScheme === 'dark'));
    expect(await overflow(page)).toBe(0);
    expect(await axe(page)).toEqual([]);
    await page.getByRole('link', { name: '@dsys/hashring' }).click();
    await page.waitForSelector('.main-api');
    await close();
  });

  test.each([
    ['raft/service/functions/replicate', 'replicate(options): Promise<Service>'],
    ['paxos/service/functions/replicate', 'replicate(options): Promise<Service>'],
    ['pbft/service/functions/replicate', 'replicate(options): Promise<PbftMember>'],
    ['raft/service/functions/connect', 'connect(options): Promise<ServiceClient>'],
    ['quorum/service/functions/openQuorum', 'openQuorum(options): Promise<QuorumStore>'],
  ])('%s shows its options, and its exact signature only when unfolded by keyboard', async (symbol, call) => {
    const { page, close } = await openPage(site, { viewport: { width: 360, height: 740 } });
    await visit(page, `${site.url}reference/${symbol}.html`);
    const exact = page.locator('main details pre').first();
    expect(await page.locator('#signature + pre').textContent()).toBe(call);
    expect(await page.locator('#options ~ .field-table').first().isVisible()).toBe(true);
    expect(await exact.isVisible()).toBe(false);

    await page.getByText('Exact signature').first().press('Enter');
    expect(await exact.isVisible()).toBe(true);
    expect(await exact.textContent()).toMatch(/^function \w+</);
    expect(await overflow(page)).toBe(0);
    await close();
  });

  test.each([
    ['hashring/classes/Ring', 'of owner owners with without'],
    ['bloom/classes/BloomFilter', 'foritems add has merge'],
    ['cms/classes/CountMinSketch', 'forerror add count merge'],
    ['hll/classes/HyperLogLog', 'create add estimate merge'],
    ['transport/interfaces/Transport', 'send receive writable close'],
    ['raft/driver/classes/RaftNode', 'bootstrap restart propose read close'],
  ])('%s shows an example and its main methods within two screens, and fits a phone', async (symbol, methods) => {
    const { page, close } = await openPage(site);
    await visit(page, `${site.url}reference/${symbol}.html`);
    const rows = methods.split(' ').map((anchor) => `.summary-table tr:has(td:first-child a[href="#${anchor}"])`);
    for (const selector of ['#example + .language-ts', ...rows]) {
      const { y, height } = (await page.locator(selector).boundingBox())!;
      expect(y + height, selector).toBeLessThan(2 * page.viewportSize()!.height);
    }
    await page.setViewportSize({ width: 360, height: 740 });
    await expect.poll(() => overflow(page), { timeout: 30_000 }).toBe(0);
    await close();
  });
});
