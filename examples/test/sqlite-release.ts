/** A member of the SQLite example with further migrations, up to the number in `RELEASE`. */
import { migrations, operations, queries } from '../advanced/sqlite/orders.ts';

const SCRIPTS = [
  `CREATE TABLE audit (id TEXT PRIMARY KEY, product TEXT NOT NULL) STRICT;
   ALTER TABLE products ADD COLUMN legacy TEXT NOT NULL DEFAULT 'old'`,
  'ALTER TABLE products ADD COLUMN price INTEGER NOT NULL DEFAULT 250',
  'ALTER TABLE products DROP COLUMN legacy',
  `CREATE TABLE new_products (
     price INTEGER NOT NULL DEFAULT 0 CHECK (price >= 0),
     id TEXT PRIMARY KEY,
     supply INTEGER NOT NULL,
     sold INTEGER NOT NULL DEFAULT 0
   ) STRICT;
   INSERT INTO new_products SELECT price, id, supply, sold FROM products;
   DROP TABLE products;
   ALTER TABLE new_products RENAME TO products;`,
];
for (const [index, script] of SCRIPTS.entries()) {
  if (index + 2 <= Number(process.env['RELEASE'])) migrations[index + 2] = script;
}

// Each order stores the columns that `SELECT *` returned, which would reveal a stale statement.
const { placeOrder } = operations;
operations.placeOrder = (sql, order) => {
  sql('INSERT OR IGNORE INTO audit VALUES (?, ?)', order.id, JSON.stringify(queries.product(sql, order.product)));
  return placeOrder(sql, order);
};

// `GET /orders` returns all tables.
queries.ordersAfter = (sql) =>
  Object.fromEntries(
    ['sqlite_schema', '_migrations', 'products', 'orders', 'audit'].map((name) => [name, sql(`SELECT * FROM ${name}`)]),
  );

await import('../advanced/sqlite/node.ts');
