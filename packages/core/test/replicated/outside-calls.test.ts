// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the strings are source text
import { expect, test } from 'vitest';
import { hasOutsideCall } from '../../src/replicated/transactions/outside-calls.js';

test.each([
  'tidy(books[0])',
  'tidy (books[0], "(")',
  'new Report(books)',
  'this.tidy(books)',
  'helpers.tidy(books)',
  'helpers.normalize(books)',
  'helpers\n  ?.normalize(books)',
  'helpers[kind].match(books)',
  'helpers[kind](books)',
  'tidy?.(books)',
  '(0, helpers.tidy)(books)',
  'return [...values(books)]',
  'for (const rule of rules) rule.check(books)',
  'const run = tidy; run(books)',
  'books.forEach(tidy)',
  'books.filter((book) => book.isDue).map(helpers.tidy)',
  'books.map(isAll ? tidy : (book) => book)',
  'books.map((book) => tidy(book))',
  'books.toSorted(byRank)',
  'Array.from(books.values(), tidy)',
  'Object.groupBy(books, tidy)',
  'JSON.stringify(books, tidy)',
  'Object.freeze(books[0])',
  'Array.prototype.forEach.call(books, tidy)',
  'return html`<p>${books}</p>`',
  'return `a` + `${tidy(books)}`',
  'books.map((book, lib = helpers) => helpers.match(book))',
])('finds the outside call in %s', (statement) => {
  expect(hasOutsideCall(`({ books }) => { ${statement}; }`)).toBe(true);
});

test.each([
  'let sum = 0; for (const { cents } of books.values()) sum += cents; return Math.round(sum / (1 + 2))',
  'return books.filter((book) => book.owner === userId && book.tags?.has(tag)).length',
  'return books\n  .filter(book => book.title.toLowerCase().includes(text))\n  .slice(0, 10)',
  'return [...books.values()].sort((a, b) => a.title.localeCompare(b.title)).map(({ id }) => id)',
  'return books.reduce(function (sum, book) { return sum + book.tags[0].trim().length }, 0)',
  'return Array.from(books.values(), (book) => `${book.id}: ${book.due.getTime()}`).join(`, `)',
  'return Object.entries(books).map(([id, book]) => book.note).filter(Boolean).sort()',
  'const ids = new Set(); for (const book of books) if (book.cents > LIMITS[book.plan]) ids.add(book.id)',
  'if (!books.has(id)) throw new RangeError(`No book ${id}`); return JSON.stringify(books.get(id), null, 2)',
])('finds no outside call in %s', (statement) => {
  expect(hasOutsideCall(`({ books }) => { ${statement}; }`)).toBe(false);
});

test.each([
  'count(state, tag) { return state.books.get(tag) }',
  'function count({ books }) { return books.get(1) }',
  's=>s.books.filter(b=>b.tags.has(1)).length',
])('finds no outside call in the header of %s', (source) => {
  expect(hasOutsideCall(source)).toBe(false);
});
