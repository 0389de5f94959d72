/** The options and the interface of a cluster. */

/**
 * A port of a node on 127.0.0.1, and the proxy in front of it.
 *
 * @category Cluster
 */
export interface Endpoint {
  /** Port that the program must listen on. */
  readonly listenPort: number;
  /** Port of the proxy. Clients and peers must connect to it, so the program must advertise it. */
  readonly port: number;
  /** Address of the proxy, as `127.0.0.1:port`. */
  readonly address: string;
}

/**
 * A node's ports and data directory. They stay the same across restarts.
 *
 * @category Cluster
 */
export interface ClusterNode<Port extends string = never> extends Endpoint {
  /** The node's key in {@link ClusterOptions.nodes}. */
  readonly id: string;
  /** Data directory. It is empty at first, and is deleted when the cluster closes. */
  readonly dir: string;
  /** The additional endpoints that {@link ClusterOptions.ports} names. */
  readonly ports: Readonly<Record<Port, Endpoint>>;
}

/**
 * How to run one node.
 *
 * @category Cluster
 */
export interface NodeOptions<Id extends string = string, Port extends string = never> {
  /** Returns the program and its arguments, at each start. No shell is used. The program must stay in the foreground. */
  readonly command: (
    node: ClusterNode<Port>,
    nodes: Readonly<Record<Id, ClusterNode<Port>>>,
  ) => readonly (string | number)[];
  /**
   * Returns environment variables to add to those of the test, at each start.
   *
   * @defaultValue none
   */
  readonly env?: (
    node: ClusterNode<Port>,
    nodes: Readonly<Record<Id, ClusterNode<Port>>>,
  ) => Readonly<Record<string, string | number>>;
  /**
   * Readiness check: a pattern for the output since the start, or a function that is retried until its result is truthy.
   *
   * @defaultValue `listenPort` accepts a connection
   */
  readonly ready?: RegExp | ((node: ClusterNode<Port>) => unknown);
  /**
   * Nodes that must be ready before this one first starts. They must precede it in {@link ClusterOptions.nodes}.
   *
   * @defaultValue none
   */
  readonly after?: readonly string[];
  /**
   * Whether the node starts with the cluster. If not, start it with {@link Cluster.start}.
   *
   * @defaultValue `true`
   */
  readonly autoStart?: boolean;
  /**
   * User that runs the program and owns `dir`. Set it if the test runs as root and the program refuses to.
   *
   * @defaultValue the user of the test
   */
  readonly user?: { readonly uid: number; readonly gid: number } | undefined;
}

/**
 * A server that is already running on 127.0.0.1, such as a container. Network faults apply to the connections that reach
 * it through its proxy. It cannot be paused or wiped, and it keeps running when the cluster closes.
 *
 * @category Cluster
 */
export interface ExternalNodeOptions<Port extends string = never> {
  /** The server's port, and the hooks that control it. */
  readonly external: {
    /** Port of the server. A function is called again after each start, because a container's port can change. */
    readonly port: number | (() => number);
    /** Hook that stops the server, for `kill` and `stop`. Without it, only the proxy drops connections until `start`. */
    readonly stop?: () => unknown;
    /** Hook that starts the server again, or restarts it if there is no `stop`. Without it, the node cannot be killed. */
    readonly start?: () => unknown;
  };
  /**
   * Readiness check, which is retried until its result is truthy.
   *
   * @defaultValue the server's port accepts a connection
   */
  readonly ready?: (node: ClusterNode<Port>) => unknown;
}

/**
 * Options of all long-running calls.
 *
 * @category Cluster
 */
export interface ProgressOptions {
  /**
   * Callback that receives a status line every two seconds.
   *
   * @defaultValue prints to stderr
   */
  readonly onProgress?: (status: string) => void;
  /**
   * Signal that makes the call clean up and reject.
   *
   * @defaultValue none
   */
  readonly signal?: AbortSignal | undefined;
}

/**
 * Options of {@link cluster}.
 *
 * @category Cluster
 */
export interface ClusterOptions<Id extends string = string, Port extends string = never> extends ProgressOptions {
  /** The nodes by ID. An ID consists of letters, digits, `_` and `-`. The ID `client` is reserved. */
  readonly nodes: Readonly<Record<Id, NodeOptions<NoInfer<Id>, NoInfer<Port>> | ExternalNodeOptions<NoInfer<Port>>>>;
  /**
   * How a proxy identifies its callers. With `shared`, a node has one address, which it can advertise, and network
   * faults need Linux's `/proc`. With `per-caller`, they work on any system: the second argument of `command` and `env`
   * has addresses for that node only, and {@link Cluster.nodes} has those for clients.
   *
   * @defaultValue `'shared'`
   */
  readonly proxyPorts?: 'shared' | 'per-caller';
  /**
   * Names of additional ports that each node gets, such as `['peer']`.
   *
   * @defaultValue none
   */
  readonly ports?: readonly Port[];
  /**
   * Timeout for a node to become ready, in milliseconds.
   *
   * @defaultValue 60,000
   */
  readonly readyTimeoutMs?: number;
}

/**
 * One side of a network fault. `client` stands for all processes that belong to no node, including the test.
 *
 * @category Cluster
 */
export type Side<Id extends string = string> = Id | 'client' | readonly (Id | 'client')[];

/**
 * The faults of a link in one direction, regardless of which side connected.
 *
 * @category Cluster
 */
export interface LinkFaults {
  /**
   * With `hold`, bytes arrive after healing, as TCP retransmits them after a real partition. With `drop`, they are lost,
   * and healing resets the connection. `null` ends the cut.
   */
  readonly cut?: 'hold' | 'drop' | null;
  /** Added latency, in milliseconds. */
  readonly delayMs?: number;
  /** Bandwidth limit of each connection. */
  readonly bytesPerSecond?: number;
  /** Probability that a chunk of data resets its connection. */
  readonly resetRate?: number;
}

/**
 * A fault of one node. `partition` cuts it off from all other nodes, `one-way` cuts one direction of those links, and
 * `delay` adds up to 200 ms to them. If there is no other node, they apply to the links to clients.
 *
 * @category Recording
 */
export type FaultKind = 'kill' | 'pause' | 'partition' | 'one-way' | 'delay';

/**
 * The traffic on the links of a network fault. It is updated as bytes arrive.
 *
 * @category Cluster
 */
export interface FaultTraffic {
  /** Number of bytes that were sent while the fault was in effect. */
  readonly bytes: number;
  /** Whether no byte has been seen on these links at any time, in either direction. */
  readonly isUnused: boolean;
}

/**
 * An entry in a cluster's timeline.
 *
 * @category Cluster
 */
export interface ClusterEvent {
  /** The value of `performance.now()`. */
  readonly time: number;
  /** The method that was called, or `exit` if a node exited by itself. */
  readonly type:
    | 'start'
    | 'stop'
    | 'kill'
    | 'wipe'
    | 'pause'
    | 'resume'
    | 'partition'
    | 'delay'
    | 'link'
    | 'heal'
    | 'exit';
  /** The node's ID, or a description of the affected links. */
  readonly target: string;
  /** Whether any fault is in effect after this event. */
  readonly isFaulty: boolean;
  /** For a network fault, the traffic that it touched. */
  readonly traffic?: FaultTraffic;
}

/**
 * Running programs, and the faults that can be injected into them. Signals also reach a node's descendants. Network
 * faults accumulate until {@link Cluster.heal}. Outside Linux, they need {@link ClusterOptions.proxyPorts}.
 *
 * @category Cluster
 */
export interface Cluster<Id extends string = string, Port extends string = never> {
  /** The IDs of all nodes, including stopped ones. */
  readonly ids: readonly Id[];
  /** The ports and data directory of each node. */
  readonly nodes: Readonly<Record<Id, ClusterNode<Port>>>;
  /** All starts, exits and faults so far. */
  readonly events: readonly ClusterEvent[];
  /** Signal that aborts when the cluster closes. */
  readonly signal: AbortSignal;
  /**
   * Starts a node unless it is running, and waits until it is ready.
   *
   * @throws ChaosError with the node's log, if it exits first or times out.
   */
  start(id: Id): Promise<void>;
  /**
   * Stops a node gracefully, as a deployment does. It sends SIGTERM to the node's own process, and to each descendant
   * whose parent has exited, as under `npm start`. It waits until all have exited. On Windows, SIGTERM kills at once.
   *
   * @param options - `timeoutMs` is the time until SIGKILL follows, by default 30,000.
   * @returns The exit code of the node's own process, or `null` if a signal ended it or it was not running.
   */
  stop(id: Id, options?: { readonly timeoutMs?: number }): Promise<number | null>;
  /** Sends SIGKILL, and waits until the node's processes are gone. Its data directory remains. */
  kill(id: Id): Promise<void>;
  /** Kills a node and empties its data directory, as if its machine had been replaced. */
  wipe(id: Id): Promise<void>;
  /** Suspends a node with SIGSTOP, like a long garbage collection pause. Windows does not support it. */
  pause(id: Id): void;
  /** Continues a paused node. */
  resume(id: Id): void;
  /**
   * Cuts the links between two sides. Clients still reach every node, unless a side includes `client`.
   *
   * @param to - The default is all other nodes.
   * @param options - With `oneWay`, only the bytes that `from` sends are held back.
   * @throws ChaosError if nodes on different sides are connected without a proxy.
   */
  partition(from: Side<Id>, to?: Side<Id>, options?: { readonly oneWay?: boolean }): void;
  /** Delays the bytes that `from` sends to `to`, which adds `delayMs` to a round trip. */
  delay(from: Side<Id>, to: Side<Id>, delayMs: number): void;
  /** Changes the links from `from` to `to`. Omitted faults stay as they are. */
  link(from: Side<Id>, to: Side<Id>, faults: LinkFaults): void;
  /**
   * Ends all network faults.
   *
   * @throws ChaosError after healing, if a connection bypasses one of the faults.
   */
  heal(): void;
  /** Ends all faults: heals the network, resumes paused nodes, and restarts those that are down. */
  recover(): Promise<void>;
  /** Returns why a node cannot get a kind of fault on this system, or `undefined` if it can. */
  whyUnavailable(kind: FaultKind, id: Id): string | undefined;
  /** Returns whether a node's process exists. It may be paused. */
  isRunning(id: Id): boolean;
  /** Returns the last 262,144 characters of a node's stdout and stderr, across restarts. */
  log(id: Id): string;
  /** Stops all nodes with SIGTERM, or SIGKILL after a second. It then deletes their data and closes the proxies. */
  close(): Promise<void>;
  /** Calls `close()`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void>;
}
