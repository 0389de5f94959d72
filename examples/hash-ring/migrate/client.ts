/**
 * A client for keys that are sharded over a ring of servers, and that can move while they are in use.
 *
 * Guarantee: as long as the servers keep their data, commands on one key are linearizable, as on a single server.
 *
 * 1. A server acts only on calls from its own epoch. Once the old owner of a key has entered a move, it accepts no
 *    command on that key, however late the command arrives. The key's last value there is therefore final.
 * 2. The new owner runs no command on the key until it has imported that value, or its absence, and marked the key.
 * 3. A marked key is never imported again, so a late copy cannot undo a write, a deletion or an expiry.
 */
import { ShardError } from './errors.ts';
import { type Layout, oldOwnerOf } from './layout.ts';
import { type ConnectOptions, Outdated, Router } from './router.ts';
import { checkCursor, isScan, parseCursor, withEpoch } from './scan-cursor.ts';
import { type Argument, type Reply, UNMARKED } from './store.ts';

export class ShardedClient {
  private readonly router: Router;

  private constructor(router: Router) {
    this.router = router;
  }

  /** Learns the ring from the seeds. The client follows all later moves by itself. */
  static async open(options: ConnectOptions): Promise<ShardedClient> {
    return new ShardedClient(await Router.open(options));
  }

  /** The newest layout that this client has seen. */
  get layout(): Layout {
    return this.router.layout;
  }

  /**
   * Runs a command on one key, such as `run('SET', 'user:42', 'Ada', 'EX', 60)`, and returns the raw reply.
   *
   * @throws ShardError with the code `outcome-unknown` if the command may have run. It is never repeated. The
   * code `stale-cursor` means that an `SSCAN`, `HSCAN` or `ZSCAN` must start again, because its key may have moved.
   */
  async run(command: string, key: string | Buffer, ...args: Argument[]): Promise<Reply<string>> {
    return decode(await this.runBuffer(command, key, ...args));
  }

  /** Like {@link run}, but returns strings as buffers, for binary values. */
  async runBuffer(command: string, key: string | Buffer, ...args: Argument[]): Promise<Reply<Buffer>> {
    if (typeof key !== 'string' && !Buffer.isBuffer(key)) {
      throw new TypeError(`the key of ${command} must be a string or a Buffer, got ${typeof key}`);
    }

    for (;;) {
      const { layout } = this.router;
      try {
        if (isScan(command)) return await this.scanIn(layout, command, Buffer.from(key), args);
        return await this.runIn(layout, command, Buffer.from(key), args);
      } catch (error) {
        if (!(await this.canRetry(error, layout))) throw error;
      }
    }
  }

  /** Closes the connections. Calls that are in flight fail. */
  close(): void {
    this.router.close();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.close();
  }

  private async runIn(layout: Layout, command: string, key: Buffer, args: Argument[]): Promise<Reply<Buffer>> {
    const owner = layout.ring.owner(key);
    const oldOwner = oldOwnerOf(layout, key);
    const call = { command, args, needsMark: oldOwner !== undefined };
    for (;;) {
      const reply = await this.router.send(layout, owner, (store, fence) => store.run(fence, key, call));
      if (reply !== UNMARKED) return reply;
      await this.router.importKey(layout, key, oldOwner!);
    }
  }

  private async scanIn(layout: Layout, command: string, key: Buffer, args: Argument[]): Promise<Reply<Buffer>> {
    const cursor = parseCursor(args[0]);
    if (cursor === undefined) return withEpoch(await this.runIn(layout, command, key, args), layout.epoch);

    // The cursor may come from a process that has seen a newer layout.
    if (cursor.epoch > layout.epoch) {
      await this.router.refresh();
      if (this.router.layout !== layout) throw new Outdated();
    }

    checkCursor(cursor, layout, key);
    return withEpoch(await this.runIn(layout, command, key, [cursor.position, ...args.slice(1)]), layout.epoch);
  }

  /** Whether the command has certainly not run, and there is a newer layout to run it in. */
  private async canRetry(error: unknown, layout: Layout): Promise<boolean> {
    if (error instanceof Outdated) return true;
    if (!(error instanceof ShardError)) return false;

    // The server may have been removed from the ring and shut down while this client was idle.
    if (error.code === 'unreachable' || error.code === 'layout-lost') {
      await this.router.refresh();
      return this.router.layout !== layout;
    }
    if (error.code === 'outcome-unknown') void this.router.refresh();
    return false;
  }
}

function decode(reply: Reply<Buffer>): Reply<string> {
  if (Array.isArray(reply)) return reply.map(decode);
  return Buffer.isBuffer(reply) ? reply.toString() : reply;
}
