import { type OptionNames, resolveOptions, wrongType } from '@dsys/codec';
import { thisMachine } from '../driver/this-machine.js';
import type { WatchedTransport } from '../events.js';
import { checkNodeId } from '../node-id.js';
import { readDuration, warnIfUnknown } from '../options.js';
import { Hub, PIPED_OPTION_NAMES, type PipedOptions } from '../piped/hub.js';
import type { Machine } from '../piped/machine.js';
import { OverHub } from '../piped/over-hub.js';
import type { NodeId } from '../transport.js';
import { openPort, type PortLike } from './port.js';

/** Options of `openMessagePorts`. */
export interface MessagePortOptions extends PipedOptions {
  /**
   * A peer that was silent for this long counts as gone. Both sides send a sign of life every third of it. 0 never
   * gives a peer up; other values are 30 or more. Default 180,000, since browsers run the timers of a hidden tab once a
   * minute. A closed port is noticed at once where the runtime tells of it, or where the other side called `close`.
   */
  readonly idleTimeoutMs?: number;
  /** @deprecated Use `idleTimeoutMs`. */
  readonly silentMs?: number;
}

const OPTION_NAMES: OptionNames<MessagePortOptions> = {
  ...PIPED_OPTION_NAMES,
  idleTimeoutMs: true,
  silentMs: 'idleTimeoutMs',
};

/** Options of `connect`. */
export interface ConnectOptions {
  /** The node that should be at the other end; any other is refused. Default: any node. */
  readonly expected?: NodeId;
}

/**
 * Makes a transport over message ports: `connect` a port for each peer. Peers don't prove their ids, since this program
 * itself handed out the ports.
 */
export function openMessagePorts(options: MessagePortOptions): MessagePortTransport {
  return openMessagePortsOn(thisMachine, options);
}

/**
 * The same with another clock and other randomness, for tests.
 *
 * @internal
 */
export function openMessagePortsOn(machine: Machine, options: MessagePortOptions): MessagePortTransport {
  const { idleTimeoutMs: given } = resolveOptions('openMessagePorts', options, OPTION_NAMES, {
    suggestions: { id: 'self', nodeId: 'self' },
  });
  const idleTimeoutMs = given === 0 ? 0 : readDuration(options, 'idleTimeoutMs', { defaultMs: 180_000, min: 30 });
  return new Ports(new Hub({ ...options, machine, idleTimeoutMs }));
}

/** A transport over message ports. `openMessagePorts` makes it. */
export interface MessagePortTransport extends WatchedTransport {
  /**
   * Sends a hello on a port, which belongs to the transport from now on. The peer is up once its own hello has come,
   * however late; `up` tells of it. A second port to the same node takes the place of the first. Closing the transport
   * closes its ports.
   */
  connect(port: PortLike, options?: ConnectOptions): void;
}

class Ports extends OverHub implements MessagePortTransport {
  protected readonly hub: Hub;
  private serial = 0;

  constructor(hub: Hub) {
    super();
    this.hub = hub;
  }

  connect(port: PortLike, options: ConnectOptions = {}): void {
    warnIfUnknown('MessagePortTransport.connect', options, { expected: true }, { peer: 'expected', id: 'expected' });
    const { expected = '' } = options;
    if (typeof port?.postMessage !== 'function') throw wrongType('port', 'a message port', port);
    if (expected !== '') checkNodeId('expected', expected);
    const serial = ++this.serial;
    const link = {
      isDialled: true,
      expected,
      address: 'a message port',
      token: String(serial),
      serial,
      handshakeTimeoutMs: 0,
    };
    this.hub.connect(link, (itself) => openPort(port, itself));
  }

  async close(): Promise<void> {
    this.hub.close();
  }
}
