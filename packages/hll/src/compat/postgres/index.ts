/**
 * Sketches of the PostgreSQL extension `hll` (postgresql-hll, Citus): create, merge, read and write them like the database does.
 *
 *     const { rows } = await client.query('SELECT visitors::text FROM pages');            '\x128b7f…'
 *     const visitors = PostgresHyperLogLog.fromBytes(Buffer.from(rows[0].visitors.slice(2), 'hex'));
 *     visitors.add('203.0.113.9');                                                        hll_hash_text
 *     await client.query('UPDATE pages SET visitors = $1::bytea::hll', [Buffer.from(visitors.toBytes())]);
 *
 * @module
 */
export { PostgresHyperLogLog } from './postgres-hyperloglog.ts';
export type { PostgresParameters, PostgresRepresentation } from './storage.ts';
export { boolean, integer, smallint } from './values.ts';
