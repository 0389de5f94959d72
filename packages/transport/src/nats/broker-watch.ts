/**
 * Detects an unresponsive broker. If the broker freezes or the network fails, the socket reports no error. The NATS
 * client's pings detect this, but by default only after three intervals of two minutes (`pingInterval` and `maxPingOut`
 * in https://nats-io.github.io/nats.js/core/interfaces/ConnectionOptions.html). That is too slow when another broker
 * may be available.
 */
import type { Machine } from '../piped/machine.ts';
import type { NatsConnectionLike } from './connection.ts';

/**
 * Number of checks per `idleTimeoutMs`. Counting checks instead of elapsed time lets the broker's response be read
 * first after a process pause.
 */
const TURNS = 4;

export interface BrokerWatchParts {
  readonly machine: Machine;
  /** Time without messages after which the broker is considered down. */
  readonly idleTimeoutMs: number;
  onSilent(connection: NatsConnectionLike): void;
}

export class BrokerWatch {
  private readonly parts: BrokerWatchParts;
  private silentTurns = 0;
  private isPinging = false;
  private cancel: () => void = () => undefined;

  constructor(parts: BrokerWatchParts) {
    this.parts = parts;
  }

  /** Records a message from the broker. */
  recordActivity(): void {
    this.silentTurns = 0;
  }

  start(connection: NatsConnectionLike): void {
    this.stop();
    this.silentTurns = 0;
    this.isPinging = false;
    this.wait(connection);
  }

  stop(): void {
    this.cancel();
  }

  private wait(connection: NatsConnectionLike): void {
    const { machine, idleTimeoutMs } = this.parts;
    this.cancel = machine.after(idleTimeoutMs / TURNS, () => this.check(connection));
  }

  private check(connection: NatsConnectionLike): void {
    if (this.silentTurns++ >= TURNS) return this.parts.onSilent(connection);
    // No ping is needed if a message arrived since the last check.
    if (!this.isPinging && this.silentTurns > 1) this.ping(connection);
    this.wait(connection);
  }

  /** Pings the broker. In the NATS protocol, a flush is a ping and resolves on the pong. */
  private ping(connection: NatsConnectionLike): void {
    this.isPinging = true;
    connection.flush().then(
      () => {
        this.isPinging = false;
        this.recordActivity();
      },
      () => {
        this.isPinging = false;
      },
    );
  }
}

/** The client may shuffle its server list. This limits the attempts to get a different broker to the front. */
const MAX_SHUFFLES = 32;

/**
 * Fails over to another broker. The client tries its servers in order, for 20 seconds each, so the current broker moves
 * to the end of the list. Servers that the client discovered from the cluster are kept. Returns `false` if the client
 * has no `reconnect` method.
 */
export function leaveBroker(connection: NatsConnectionLike): boolean {
  if (connection.reconnect === undefined) return false;

  const left = connection.getServer?.();
  const all = connection.getServers?.().map(({ listen }) => listen) ?? [];
  const others = all.filter((listen) => listen !== left);
  if (left !== undefined && others.length > 0 && connection.setServers !== undefined) {
    for (let i = 0; i < MAX_SHUFFLES; i++) {
      connection.setServers([...others, left]);
      if (connection.getServers!()[0]?.listen !== left) break;
    }
  }

  connection.reconnect().catch(() => undefined);
  return true;
}
