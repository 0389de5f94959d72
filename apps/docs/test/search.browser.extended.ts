import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { CHROMIUM, describeWith } from '@dsys/machine-kit';
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { DOCS } from '../build/paths.ts';
import { openPage, openSite, type Site, visit, type Watched } from './browser.ts';

/** Terms that practitioners search for, each with a pattern that an explanation of it must match. */
const TERMS = {
  'leader election': /vote|one (node|process|instance)/i,
  'distributed lock': /fencing|one (process|holder|client)/i,
  'log replication': /follower/i,
  'joint consensus': /old.*new/is,
  'log compaction': /snapshot/i,
  'hinted handoff': /fallback/i,
  'read repair': /stale/i,
  'Merkle tree': /hash/i,
  'anti-entropy': /background|compar/i,
  tombstone: /delet/i,
  'vector clock': /concurrent/i,
  CRDT: /merge/i,
  'last-write-wins': /timestamp/i,
  'sloppy quorum': /fallback/i,
  'replication factor': /number of|N (nodes|replicas)/i,
  'virtual nodes': /positions|points/i,
  backpressure: /slow|busy|full/i,
  mTLS: /certificate/i,
  equivocation: /conflicting|different/i,
  'mutation testing': /bug/i,
  'model checking': /every.*state/is,
  'write-ahead log': /crash/i,
  cardinality: /distinct/i,
};

const OTHER_TERMS = {
  'default election timeout': /300 to 600 ms/,
  RequestVote: /candidate/i,
  'split brain': /leader/i,
  'fencing token': /lock/i,
  linearizability: /instant/i,
  'group commit': /fsync/i,
  'What is a Byzantine fault?': /arbitrar/i,
  CRDTs: /merge/i,
  tombstome: /delet/i,
};

/** Topics with a section of their own, and the guide that has it. */
const TOPICS = {
  analogy: 'hash-ring',
  CDN: 'hash-ring',
  'who uses consistent hashing': 'hash-ring',
  'load balancer': 'load-balancer',
  'health checks': 'load-balancer',
  weights: 'load-balancer',
  'bounded loads': 'load-balancer',
  understandability: 'raft',
  'Raft proofs': 'raft',
  LogCabin: 'consensus-in-practice',
  InfluxDB: 'consensus-in-practice',
  'cloud management': 'consensus-in-practice',
  autoscaling: 'consensus-in-practice',
  ChAP: 'consensus-in-practice',
  'Azure Storage': 'consensus-in-practice',
  learners: 'paxos',
  scalability: 'paxos',
  complexity: 'paxos',
  collusion: 'byzantine-generals',
  'lost messengers': 'byzantine-generals',
  blockchain: 'byzantine-generals',
  'clock synchronization': 'flp',
  'disaster recovery': 'backups',
  'multi-region': 'multi-region',
  'read-your-writes': 'overview',
  'compare-and-swap': 'kv',
  idempotency: 'replicated-service',
  'top-k': 'count-min-sketch',
};

/** Types a query into the open search box, and returns the results once their excerpts have loaded. */
async function search(page: Page, query: string): Promise<{ url: string; title: string; excerpt: string }[]> {
  const input = page.locator('#localsearch-input');
  await input.fill('');
  await page.waitForSelector('.VPLocalSearchBox .result', { state: 'detached' });
  await input.fill(query);
  await page.waitForSelector('.VPLocalSearchBox .results[aria-busy="false"] :is(.excerpt, .no-results)', {
    state: 'attached',
  });
  return page.locator('.VPLocalSearchBox .result').evaluateAll((results) =>
    results.map((result) => ({
      url: result.getAttribute('href')!,
      title: result.getAttribute('aria-label')!,
      excerpt: result.querySelector('.excerpt')?.textContent ?? '',
    })),
  );
}

/** Returns the classes and functions that a package's front page lists, with the paths of their pages. */
function exportsOf(pkg: string): [name: string, path: string][] {
  const [, all] = readFileSync(join(DOCS, `reference/${pkg}/index.md`), 'utf8').split('## All exports');
  const links = all!.matchAll(/\[`(\w+)`\]\(([^)]*(?:classes|functions)\/\w+)\.md\)/g);
  return [...links].map(([, name, file]) => [name!, posix.join('/reference', pkg, `${file}.html`)]);
}

describeWith([CHROMIUM], 'search', () => {
  let site: Site;
  let watched: Watched;
  let page: Page;
  beforeAll(async () => {
    site = await openSite();
    watched = await openPage(site);
    page = watched.page;
    await visit(page, site.url);
    await page.keyboard.press('Control+k');
    await page.waitForSelector('.VPLocalSearchBox input:focus');
  });
  afterAll(async () => {
    await watched?.close();
    await site?.close();
  });

  test.each(Object.entries({ ...TERMS, ...OTHER_TERMS }))(
    'one of the first three hits for "%s" explains it',
    async (term, explanation) => {
      const hits = (await search(page, term)).slice(0, 3).filter(({ url }) => url.includes('/guide/'));
      expect(hits.map(({ excerpt }) => excerpt)).toContainEqual(expect.stringMatching(explanation));
    },
  );

  test.each(Object.entries(TOPICS))(
    'one of the first three hits for "%s" is its section in %s',
    async (term, guide) => {
      const hits = (await search(page, term)).slice(0, 3).filter(({ url }) => url.includes(`/guide/${guide}.html`));
      const lastWord = new RegExp(term.split(' ').at(-1)!, 'i');
      expect(hits).toContainEqual(
        expect.objectContaining({ title: expect.stringMatching(lastWord), excerpt: expect.stringMatching(/\w/) }),
      );
    },
  );

  test.each([
    ['remove node from ring', 'hash-ring'],
    ['partition tolerance', 'cap'],
    ['Brewer', 'cap'],
    ['ioredis', 'shard-a-cache'],
    ['redis sharding', 'shard-a-cache'],
    ['sticky sessions', 'load-balancer'],
    ['monorepo', 'installing'],
    ['heap-low', 'health-codes'],
  ])('the first hit for "%s" is in the guide %s', async (query, guide) => {
    expect((await search(page, query))[0]?.url).toContain(`/guide/${guide}.html`);
  });

  test.each([
    ['add a server to a cache', '/shard-a-cache.html#add-a-server-to-the-cache'],
    ['change a node’s address', '/hash-ring.html#change-a-nodes-address'],
    ['change a node’s address', '/membership.html#change-the-address-of-a-member'],
    ['page through keys', '/kv.html#list-scan-and-page-through-keys'],
    ['add a server to the cluster', '/membership.html#add-a-member'],
    ['replace a dead machine', '/membership.html#replace-a-dead-machine'],
    ['back up and restore', '/backups.html'],
    ['ship a bug fix', '/deploying-new-code.html#ship-a-bug-fix-with-a-short-outage'],
    ['how many nodes do I need', '/deploying.html#how-many-members-do-i-need'],
    ['change node weight', '/hash-ring.html#weighted-nodes'],
    ['get 3 replicas for a key', '/hash-ring.html#get-the-replicas-for-a-key'],
    ['rack aware placement', '/hash-ring.html#rack-aware-placement'],
    ['vnode', '/hash-ring.html#virtual-nodes'],
    ['lost quorum', '/backups.html#recover-from-a-lost-quorum-majority'],
    ['serialize a bloom filter to json', '/BloomFilter.html#tojson'],
    ['paxos exercise', '/course/paxos.html'],
    ['custom hash function', '/RingDialect.html#ringdialect'],
    ['save bloom filter to file', '/BloomFilter.html#tobytes'],
    ['how full is a bloom filter', '/BloomFilter.html#estimate'],
    ['reset count-min sketch', '/CountMinSketch.html#clear'],
    ['--check-snapshot', '/cli/raft.html#dsys-raft-inspect'],
    ['who is the leader', '/Service.html#leader'],
    ['why does my cluster keep electing new leaders', '/troubleshooting.html#the-leader-keeps-changing'],
  ])('one of the first four hits for "%s" is %s', async (question, answer) => {
    const urls = (await search(page, question)).slice(0, 4).map(({ url }) => url);
    expect(urls).toContainEqual(expect.stringContaining(answer));
  });

  test.each(['viewChangeTimeoutMs', 'unhealthyThreshold', 'idleTimeoutMs'])(
    'the first hit for %s is its row, with its type and default',
    async (option) => {
      const [first] = await search(page, option);
      expect(first!.url).toContain(`#option-${option.toLowerCase()}`);
      expect(first!.excerpt).toMatch(/number.*Default/);
    },
  );

  test('a word that no page has is ignored', async () => {
    expect((await search(page, 'tombstone zebra'))[0]!.title).toMatch(/tombstone/i);
    expect(await search(page, 'zebra')).toEqual([]);
  });

  test('a short word matches only itself', async () => {
    const hits = await search(page, 'CRDT');
    expect(hits.length).toBeGreaterThan(0);
    expect(hits.filter(({ title, excerpt }) => !/crdt/i.test(title + excerpt))).toEqual([]);
  });

  test('guides rank above symbols, and boilerplate headings are not results', async () => {
    expect((await search(page, 'ring'))[0]!.url).toContain('/guide/');
    const titles = (await search(page, 'returns')).map(({ title }) => title);
    expect(titles.filter((title) => title.endsWith('Returns'))).toEqual([]);
  });

  test.each([
    ['Ring', 'hashring/classes/Ring.html#ring'],
    ['Transport', 'transport/interfaces/Transport.html#transport'],
    ['replicate()', 'raft/service/functions/replicate.html#replicate'],
    [' bloomfilter ', 'bloom/classes/BloomFilter.html#bloomfilter'],
    ['Ring.of', 'hashring/classes/Ring.html#of'],
    ['dsys raft replace', 'cli/raft.html#dsys-raft-replace'],
    ['dsys distinct', 'cli/distinct.html#dsys-distinct'],
    ['ring.owner()', 'hashring/classes/Ring.html#owner'],
    ['db.read', 'raft/service/interfaces/Service.html#read'],
    ['BloomFilter.has', 'bloom/classes/BloomFilter.html#has'],
    ['TopK.spaceSaving', 'cms/variables/TopK.html#spacesaving'],
    ['RingOptions', 'hashring/classes/Ring.html#type-ringoptions'],
    ["'empty-ring'", 'hashring/classes/RingError.html#code-empty-ring'],
    ['bad-option', 'codec/interfaces/BadOption.html#code-bad-option'],
    ['raft-wrong-disk', 'raft/classes/WrongDisk.html#code-raft-wrong-disk'],
  ])('the first hit for "%s" is %s', async (query, url) => {
    const [first] = await search(page, query);
    expect(first!.url.split('/reference/')[1]).toBe(url);
    expect(first!.excerpt).toMatch(/\w/);
  });

  test('every class and function of the main packages is among the first three hits for its name', async () => {
    const symbols = ['transport', 'raft', 'paxos', 'pbft', 'hashring', 'bloom', 'cms', 'hll'].flatMap(exportsOf);
    expect(symbols.length).toBeGreaterThan(120);
    // Without excerpts, and with a clock that skips the debounce, a search takes a fraction of the time.
    const { page: fast, close } = await openPage(site);
    await fast.addInitScript(() => localStorage.setItem('vitepress:local-search-detailed-list', 'false'));
    await fast.clock.install();
    await visit(fast, site.url);
    await fast.keyboard.press('Control+k');
    const missed: string[] = [];
    for (const [name, path] of symbols) {
      await fast.fill('#localsearch-input', name);
      await fast.clock.fastForward(1000);
      await fast.waitForSelector('.VPLocalSearchBox .results[aria-busy="false"] :is(.result, .no-results)');
      const urls = await fast.$$eval('a.result', (links) => links.map((link) => link.getAttribute('href')!));
      if (!urls.slice(0, 3).some((url) => url.includes(path))) missed.push(path);
    }
    expect(missed).toEqual([]);
    await close();
  });

  test('the name of a method leads to its reference, by keyboard', async () => {
    expect((await search(page, 'ownerMany'))[0]!.title).toMatch(/ownerMany\(\)$/);
    await page.keyboard.press('Enter');
    await page.waitForURL(/reference\/hashring\/.*#ownermany$/);
  });
});
