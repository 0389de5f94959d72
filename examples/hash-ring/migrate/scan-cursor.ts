/**
 * Makes `SSCAN`, `HSCAN` and `ZSCAN` safe during a move. A cursor is a position in one server's hash table, and on
 * another server it would silently skip elements. So the caller's cursor also carries the epoch in which it was issued.
 *
 * The epoch is stored above the server's cursor, which is below the size of its table. The result is still a decimal
 * number, and until the first move it is the server's own, which plain clients can continue.
 */
import { ShardError } from './errors.ts';
import { describeKey, type Layout, oldOwnerOf } from './layout.ts';
import type { Argument, Reply } from './store.ts';

const EPOCH_UNIT = 2n ** 40n;

export interface Cursor {
  readonly epoch: number;
  /** The server's own cursor. */
  readonly position: string;
}

export function isScan(command: string): boolean {
  return /^[HSZ]SCAN$/i.test(command);
}

/** Returns `undefined` for the 0 that starts a scan, and for text that the server will reject. */
export function parseCursor(argument: Argument | undefined): Cursor | undefined {
  if (!/^0*[1-9]\d{0,19}$/.test(String(argument))) return undefined;
  const cursor = BigInt(String(argument));
  return { epoch: Number(cursor / EPOCH_UNIT), position: String(cursor % EPOCH_UNIT) };
}

/** Throws unless the key is certainly still on the server that issued the cursor. */
export function checkCursor({ epoch }: Cursor, layout: Layout, key: Buffer): void {
  if (epoch === layout.epoch) return;
  if (epoch === layout.epoch - 1 && oldOwnerOf(layout, key) === undefined) return;
  const message = `the key ${describeKey(key)} may have moved during its scan; start again with the cursor 0`;
  throw new ShardError('stale-cursor', message);
}

/** Adds the epoch to the cursor in a reply, unless it is the 0 that ends the scan. */
export function withEpoch(reply: Reply<Buffer>, epoch: number): Reply<Buffer> {
  const [cursor, elements] = reply as [Buffer, Reply<Buffer>];
  const position = BigInt(String(cursor));
  return position === 0n ? reply : [Buffer.from(String(BigInt(epoch) * EPOCH_UNIT + position)), elements];
}
