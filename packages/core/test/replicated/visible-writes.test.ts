import { expect, test } from 'vitest';
import { hasVisibleWrite } from '../../src/replicated/transactions/visible-writes.js';

test.each([
  'book.queue.sort()',
  'book?.queue?.splice(0, 1)',
  'books.get(id).queue\n  .shift()',
  'books.get(id).pop()',
  'books[0].reverse()',
  'books?.[0].reverse()',
  'for (const { queue } of books) queue.push(1)',
  'let rows = []; rows = book.queue; rows.sort()',
  'const rows = book.queue; rows.sort()',
  'const rows = book.queue ?? []; rows.sort()',
  'const rows = isAll ? book.queue : book.queue.slice(); rows.sort()',
  'const rows = [...books]; rows[0].rank = 1',
  'const rows = [...books]; book.rows.sort()',
  'const rows = books.filter(isDue); rows[0].queue.sort()',
  'const row = {}; books.forEach((row) => { row.rank = 1 })',
  '({ rank: book.rank } = patch)',
  'book.rank = 1',
  'book.reads += 1',
  'book.reads++',
  '--book.copies',
  'book.cache ??= {}',
  'counts[ids[0]] = 1',
  '[a[0], a[1]] = [a[1], a[0]]',
  'delete book.secret',
  'Object.assign(book, patch)',
  'book.due.setDate(1)',
  'book.tags.add(tag)',
])('finds the write in %s', (statement) => {
  expect(hasVisibleWrite(`(state) => { ${statement}; }`)).toBe(true);
});

test.each([
  'let sum = 0; for (const { cents } of accounts.values()) sum += cents',
  'for (let i = 0; i < list.length; i++) if (list[i].n === 1 || list[i].n >= 2 || list[i].n != 3) count++',
  'const [first, second] = list',
  'const { rank, tags: [tag] } = book',
  'return [...books.values()].sort((a, b) => a.n - b.n)',
  'return books.filter((book) => book.tags.has(tag))\n  .sort(byRank).slice(0, 10)',
  'return Array.from(books.values()).reverse()',
  'const rows = []; for (const book of books) rows.push(book); rows.sort(byRank)',
  'const rows = books.map((book) => book.rank ?? 0); rows.sort()',
  'const counts = new Map(); for (const { tag } of books) counts.set(tag, (counts.get(tag) ?? 0) + 1)',
  'const totals = {}; for (const { tag } of books) totals[tag] = 1; totals.all++',
])('finds no write in %s', (statement) => {
  expect(hasVisibleWrite(`(state) => { ${statement}; }`)).toBe(false);
});
