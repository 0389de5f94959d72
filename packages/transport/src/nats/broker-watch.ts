/**
 * Notices a broker that no longer answers, because it is frozen or its cable was cut. Its socket then reports nothing.
 * A client notices by its pings, by default after three intervals of two minutes (`pingInterval` and `maxPingOut` of
 * `ConnectionOptions`, https://nats-io.github.io/nats.js/core/interfaces/ConnectionOptions.html). Nodes can't wait so
 * long, since another broker may be up.
 */
import type { Machine } from '../piped/machine.js';
import type { NatsConnectionLike } from './connection.js';

/**
 * How often the watch looks within `idleTimeoutMs`. It counts looks and not milliseconds, so that after a stall of this
 * process the broker's answer is read first.
 */
const TURNS = 4;

export interface BrokerWatchParts {
  readonly machine: Machine;
  /** The node gives up a broker that was silent for this long. */
  readonly idleTimeoutMs: number;
  onSilent(connection: NatsConnectionLike): void;
}

export class BrokerWatch {
  private readonly parts: BrokerWatchParts;
  private silentTurns = 0;
  private isAsking = false;
  private cancel: () => void = () => undefined;

  constructor(parts: BrokerWatchParts) {
    this.parts = parts;
  }

  /** A message came from the broker. */
  heard(): void {
    this.silentTurns = 0;
  }

  start(connection: NatsConnectionLike): void {
    this.stop();
    this.silentTurns = 0;
    this.isAsking = false;
    this.wait(connection);
  }

  stop(): void {
    this.cancel();
  }

  private wait(connection: NatsConnectionLike): void {
    const { machine, idleTimeoutMs } = this.parts;
    this.cancel = machine.after(idleTimeoutMs / TURNS, () => this.look(connection));
  }

  private look(connection: NatsConnectionLike): void {
    if (this.silentTurns++ >= TURNS) return this.parts.onSilent(connection);
    // A broker that spoke since the last look need not be asked.
    if (!this.isAsking && this.silentTurns > 1) this.ask(connection);
    this.wait(connection);
  }

  /** A flush is a ping of the protocol: it resolves when the broker has answered. */
  private ask(connection: NatsConnectionLike): void {
    this.isAsking = true;
    connection.flush().then(
      () => {
        this.isAsking = false;
        this.heard();
      },
      () => {
        this.isAsking = false;
      },
    );
  }
}

/**
 * The client may shuffle the list that it is given. The node sets the list at most this often until another broker
 * comes first.
 */
const MAX_SHUFFLES = 32;

/**
 * Leaves the broker for another. The client dials its list from the front, and gives each entry 20 seconds: so the
 * broker that the node leaves goes to the end. (The list keeps the servers that the client learned from the cluster.)
 * False where the client can't be told to connect again.
 */
export function leaveBroker(connection: NatsConnectionLike): boolean {
  if (connection.reconnect === undefined) return false;
  const left = connection.getServer?.();
  const all = connection.getServers?.().map(({ listen }) => listen) ?? [];
  const others = all.filter((listen) => listen !== left);
  if (left !== undefined && others.length > 0 && connection.setServers !== undefined)
    for (let i = 0; i < MAX_SHUFFLES; i++) {
      connection.setServers([...others, left]);
      if (connection.getServers!()[0]?.listen !== left) break;
    }
  connection.reconnect().catch(() => undefined);
  return true;
}
