import MiniSearch from 'minisearch';
import { expect, test } from 'vitest';
import { indexOptions } from '../.vitepress/search/config.ts';
import { rank } from '../.vitepress/search/ranking.ts';

const FILTER = '/reference/bloom/classes/BloomFilter.html';
const TCP = '/reference/transport/tcp/functions/openTcp.html';

const index = new MiniSearch(indexOptions);
for (const [id, path, text] of [
  ['/guide/bloom-filter.html#size', 'Bloom filter > Size a Bloom filter', 'A Bloom filter needs ten bits per key.'],
  ['/guide/upgrading.html#transports', 'Upgrading > Transports', 'Raise idleTimeoutMs, if idleTimeoutMs is set.'],
  ['/reference/bloom/classes/CoreBloomFilter.html#clear', '@dsys/bloom > CoreBloomFilter > clear()', 'Resets it.'],
  [`${FILTER}#clear`, '@dsys/bloom > BloomFilter > clear()', 'Resets it.'],
  [`${TCP}#option-idletimeoutms`, '@dsys/transport/tcp > openTcp() > idleTimeoutMs', 'Time without data.'],
]) {
  const titles = path.split(' > ');
  index.add({ id, text, title: titles.at(-1), titles: titles.slice(0, -1) });
}

const urlsFor = (query) => rank(index, query).map(({ id }) => id);

test.each(['idleTimeoutMs', '`idletimeoutms`', 'idle timeout', 'idleTime'])('%s finds the option first', (query) => {
  expect(urlsFor(query)[0]).toBe(`${TCP}#option-idletimeoutms`);
});

test.each(['resetting bloom filters', 'How do I quickly reset my Bloom filter?', 'filter.clear()'])(
  '"%s" finds the method before the guide on its topic',
  (query) => expect(urlsFor(query)[0]).toBe(`${FILTER}#clear`),
);

test('a question finds a section that has a synonym of its word, but a bare term does not', () => {
  expect(urlsFor('bits per item')[0]).toBe('/guide/bloom-filter.html#size');
  expect(urlsFor('element zebra')).toEqual(['/guide/bloom-filter.html#size']);
  expect(urlsFor('element')).toEqual([]);
});

test('an inherited method is listed once, with the main class', () => {
  expect(urlsFor('reset')).toEqual([`${FILTER}#clear`]);
});

test.each(['', '(*', 'what is the', 'zebra', 'constructor'])('"%s" has no results', (query) => {
  expect(urlsFor(query)).toEqual([]);
});
