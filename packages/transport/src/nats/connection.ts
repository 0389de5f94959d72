/**
 * The subset of a NATS connection that the transport uses. `NatsConnection` from `@nats-io/transport-node` implements
 * it.
 */
export interface NatsConnectionLike {
  /** The latest INFO of the server. `max_payload` limits a message, and differs between servers. */
  readonly info?: { readonly max_payload: number };
  /** Publishes a message. The connection takes ownership of the payload. */
  publish(subject: string, payload: Uint8Array): void;
  /** Subscribes to a subject. The subscription survives reconnects. */
  subscribe(subject: string, options: NatsSubscribeOptions): NatsSubscriptionLike;
  /** Yields `disconnect`, `reconnect` and `error` events. Permission violations are reported as errors. */
  status(): AsyncIterable<{ readonly type: string; readonly error?: unknown }>;
  /** Resolves when the server has received everything that was published. */
  flush(): Promise<void>;
  /** Resolves when the connection is permanently closed, with the error that closed it, if any. */
  closed(): Promise<unknown>;
  /** Closes the connection permanently. */
  close(): Promise<void>;
  /** Forces a reconnect. Without this method, the transport cannot fail over a connection that the caller supplied. */
  reconnect?(): Promise<void>;
  /** The current server as `host:port`, written as in `getServers`. */
  getServer?(): string;
  /** The servers to connect to, the next one first. */
  getServers?(): readonly { readonly listen: string }[];
  /** Replaces the list of servers. */
  setServers?(servers: string[]): void;
}

/** A subscription, as returned by `subscribe`. */
export interface NatsSubscriptionLike {
  /** Cancels the subscription. */
  unsubscribe(): void;
}

/** Options of `subscribe`. */
export interface NatsSubscribeOptions {
  /** Called for each message. If the server denies the subscription, `error` is set and `message` must be ignored. */
  callback(error: Error | null, message: { readonly subject: string; readonly data: Uint8Array }): void;
}
