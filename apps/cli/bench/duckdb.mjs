/** Runs an aggregate over the lines of `log.txt` on one thread, and prints the processor seconds of the query alone. */
import { DuckDBInstance } from '@duckdb/node-api';

const connection = await (await DuckDBInstance.create(':memory:', { threads: '1' })).connect();
const format =
  "columns = {line: 'VARCHAR'}, auto_detect = false, header = false, delim = '\t', quote = '', escape = ''";

const before = process.cpuUsage();
await connection.runAndReadAll(`SELECT ${process.argv[2]} FROM read_csv('log.txt', ${format})`);
const { user, system } = process.cpuUsage(before);
console.log((user + system) / 1e6);
