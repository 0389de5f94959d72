/**
 * The application: its schema, migrations, operations and queries. Every member runs every operation, and runs it again when it
 * replays its log. So the SQL is fixed, and times and IDs arrive as arguments.
 */
import type { Migrations } from './migrator.ts';
import type { Sql } from './state-machine.ts';

export interface Order {
  readonly id: string;
  readonly product: string;
  readonly quantity: number;
  readonly note: string;
  readonly placedAt: string;
}

/** The tables of a new cluster, before its migrations. Once you have data to keep, never edit it. */
export const schema = `
  CREATE TABLE products (
    id TEXT PRIMARY KEY,
    supply INTEGER NOT NULL,
    sold INTEGER NOT NULL DEFAULT 0,
    CONSTRAINT in_stock CHECK (sold <= supply)
  ) STRICT;
  CREATE TABLE orders (
    id TEXT PRIMARY KEY,
    product TEXT NOT NULL REFERENCES products,
    quantity INTEGER NOT NULL,
    placedAt TEXT NOT NULL,
    note TEXT NOT NULL
  ) STRICT;`;

/** Each migration runs once, in one transaction, when the first member that has it starts. Never edit one that has run. */
export const migrations: Migrations = {
  1: 'CREATE INDEX orders_by_product ON orders (product)',
};

/** To refuse a write, use a constraint, or throw a `Violation` from state-machine.ts. Any other error counts as a bug. */
export const operations = {
  /** Sets the number of units that were ever supplied. Unlike adding to the stock, this is safe to retry. */
  setSupply(sql: Sql, { id, supply }: { id: string; supply: number }) {
    sql('INSERT INTO products (id, supply) VALUES (?, ?) ON CONFLICT DO UPDATE SET supply = ?', id, supply, supply);
    return queries.product(sql, id);
  },

  placeOrder(sql: Sql, { id, product, quantity, note, placedAt }: Order) {
    // A retry returns the stored order. A different order with the same ID violates the primary key.
    const stored = queries.order(sql, id);
    if (stored?.product === product && stored.quantity === quantity && stored.note === note) {
      return { id, placedAt: stored.placedAt };
    }

    const insert = 'INSERT INTO orders (id, product, quantity, placedAt, note) VALUES (?, ?, ?, ?, ?)';
    sql(insert, id, product, quantity, placedAt, note);
    sql('UPDATE products SET sold = sold + ? WHERE id = ?', quantity, product);
    return { id, placedAt };
  },
};

/** Queries run on the event loop, so each uses an index and returns a bounded number of rows. */
export const queries = {
  product: (sql: Sql, id: string) => sql('SELECT * FROM products WHERE id = ?', id)[0],
  order: (sql: Sql, id: string) => sql('SELECT * FROM orders WHERE id = ?', id)[0] as Order | undefined,
  ordersAfter: (sql: Sql, id: string) => sql('SELECT * FROM orders WHERE id > ? ORDER BY id LIMIT 100', id),
};
