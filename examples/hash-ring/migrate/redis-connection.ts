/** A connection to Redis that never sends a command twice, and whose errors say whether the command may have run. */
import { Redis, type RedisOptions } from 'ioredis';
import { ShardError } from './errors.js';

export interface RedisStoreOptions extends Pick<RedisOptions, 'username' | 'password' | 'tls' | 'db'> {
  /** Timeout for connecting, and for each reply. The default is 10 s. */
  readonly timeoutMs?: number;
}

/** Tells these connections from plain ones in `CLIENT LIST`. */
export const CONNECTION_NAME = 'dsys-sharded-client';

export class RedisConnection {
  readonly address: string;
  private readonly options: RedisOptions;
  private current: { redis: Redis; ready: Promise<void> } | undefined;
  private isClosed = false;

  constructor(address: string, options: RedisStoreOptions, scripts: RedisOptions['scripts']) {
    const [, host, port] = /^\[?([^/@\]]+)\]?:(\d+)$/.exec(address) ?? [];
    if (host === undefined)
      throw new RangeError(`a server's address must be host:port, got ${JSON.stringify(address)}`);

    const { timeoutMs = 10_000, username, password, tls, db = 0 } = options;
    this.address = address;
    this.options = {
      ...{ host, port: Number(port), username, password, tls, db, scripts },
      connectionName: CONNECTION_NAME,
      connectTimeout: timeoutMs,
      commandTimeout: timeoutMs,
      disconnectTimeout: 0,
      lazyConnect: true,
      // By default, ioredis reconnects and resends unanswered commands (its README, "Auto-reconnect"), so an INCR whose
      // reply was lost would count twice. Here a broken connection ends, and the next call opens a new one.
      retryStrategy: null,
      autoResendUnfulfilledCommands: false,
      enableReadyCheck: false, // A server that is loading its data then rejects calls, instead of holding them.
    };
  }

  async use<T>(send: (redis: Redis) => Promise<T>): Promise<T> {
    if (this.isClosed) throw new Error('the client is closed');
    if (this.current === undefined || this.current.redis.status === 'end') this.current = this.open();
    const { redis, ready } = this.current;
    await ready;

    try {
      return await send(redis);
    } catch (cause) {
      const { name, message } = cause as Error;
      if (name === 'ReplyError') throw new ShardError('rejected', `${this.address} replied: ${message}`, { cause });

      this.discard(redis);
      throw new ShardError('outcome-unknown', `${this.address} did not reply, but may have acted: ${message}`, {
        cause,
      });
    }
  }

  close(): void {
    this.isClosed = true;
    if (this.current) this.discard(this.current.redis);
  }

  private open(): { redis: Redis; ready: Promise<void> } {
    let reason: Error | undefined;
    const redis = new Redis(this.options).on('error', (error) => {
      reason ??= error;
    });
    const ready = redis
      .connect()
      .then(() => {
        if (reason) throw reason; // ioredis carries on in database 0 if it cannot select `db`.
      })
      .catch((error: Error) => {
        const cause = reason ?? error;
        this.discard(redis);
        throw new ShardError('unreachable', `cannot connect to ${this.address}: ${cause.message}`, { cause });
      });
    return { redis, ready };
  }

  private discard(redis: Redis): void {
    if (this.current?.redis === redis) this.current = undefined;
    redis.disconnect();
  }
}
