/**
 * TCP proxies that inject network faults. A port is either dedicated to one caller, or shared by all, for members that
 * must agree on addresses. On a shared port, the socket table identifies the caller.
 *
 *     n1 ──► n2's port ──► faults from n1 to n2 ──► n2's listenPort
 *        ◄──           ◄── faults from n2 to n1 ◄──
 *
 * No byte passes a proxy across a cut link: while any link of a node has a fault, connections to that node carry nothing
 * until their caller is known. `audit` detects connections that avoid the proxies.
 *
 * `docs/decisions/0088-fault-injection.md` has the reasons for using proxies, and for the package's other choices.
 */
import { once } from 'node:events';
import * as fs from 'node:fs';
import { connect, createServer, type Server, type Socket } from 'node:net';
import type { Endpoint, LinkFaults } from '../cluster-types.ts';
import { ChaosError } from '../errors.ts';
import { Traffic } from '../traffic.ts';
import { Flow } from './flow.ts';
import { bindEndpoint, HOST } from './ports.ts';
import { hasProc } from './process-tree.ts';
import { CLIENT, type OpenSocket, readSocketTable } from './socket-table.ts';

/** Minimum time between two lookups of new callers. */
const BATCH_MS = 20;
/** A read of the table can miss a row. A caller that stays missing has closed its socket, and is held until healing. */
const MAX_LOOKUPS = 5;
/** All clusters of a process share its event loop, and therefore the time for lookups. */
let nextLookupAt = 0;

interface Connection {
  /** The local and the remote port of the caller's socket. */
  readonly ports: string;
  readonly callee: string;
  readonly flows: Flow[];
  caller: string | undefined;
  lookups: number;
  /** Bytes that are not yet attributed to a link, because the caller is unknown. */
  uncounted: { inbound: number; outbound: number };
}

interface RouteOptions {
  /** The only caller that is given this port. */
  readonly caller?: string | undefined;
  /** The port to forward to, if it is not a new one. */
  readonly listenPort?: number;
  /** The server to forward to, if it is not a process of the cluster. */
  readonly external?: { readonly port: number; readonly isRunning: boolean } | undefined;
}

interface Route extends RouteOptions {
  readonly callee: string;
  readonly port: number;
  readonly listenPort: number;
}

const pair = (from: unknown, to: unknown): string => `${from} ${to}`;

/** The proxies of all nodes, and the faults of the links between them. */
export class TcpProxy {
  /** The bytes that each link has carried. */
  readonly traffic: Traffic = new Traffic();
  private readonly trees: () => ReadonlyMap<string, Iterable<number>>;
  private readonly servers: Server[] = [];
  private readonly routes: Route[] = [];
  private readonly connections = new Set<Connection>();
  private readonly links = new Map<string, LinkFaults>();
  /** Both ends of every link in `links`. */
  private readonly affected = new Set<string>();
  private lookupTimer: NodeJS.Timeout | undefined;

  /** `trees` returns the PIDs of each running node. */
  constructor(trees: () => ReadonlyMap<string, Iterable<number>>) {
    this.trees = trees;
  }

  /** Whether a link has been changed since the last healing. */
  get hasFaults(): boolean {
    return this.links.size > 0;
  }

  /** Allocates a port for a node, and opens its proxy. */
  async listen(id: string, options: RouteOptions = {}): Promise<Endpoint> {
    const server = createServer({ noDelay: true, allowHalfOpen: true });
    const endpoint = await bindEndpoint(server);
    const route: Route = { ...endpoint, ...options, callee: id };
    this.servers.push(server.on('connection', (socket) => this.accept(socket, route)));
    this.routes.push(route);
    return { ...endpoint, listenPort: route.external?.port ?? route.listenPort };
  }

  /** Returns why there can be no network faults, or `undefined` if there can. */
  whyUnavailable(): string | undefined {
    if (this.hasOneNode() || this.routes.every(({ caller }) => caller !== undefined) || hasProc(fs)) return undefined;
    return "a network fault needs Linux's /proc to identify the callers of a shared port; pass proxyPorts: 'per-caller' to cluster()";
  }

  /** Resets the connections to a node. */
  disconnect(id: string): void {
    for (const { callee, flows } of this.connections) if (callee === id) flows[0]!.reset();
  }

  /** Changes a link in one direction. Omitted faults stay as they are. */
  change(from: string, to: string, faults: LinkFaults): void {
    const reason = this.whyUnavailable();
    if (reason !== undefined) throw new ChaosError('unsupported', reason);
    this.links.set(pair(from, to), { ...this.links.get(pair(from, to)), ...faults });
    this.affected.add(from).add(to);
    this.forwardAll();
  }

  /** Ends all faults. */
  heal(): void {
    this.links.clear();
    this.affected.clear();
    this.traffic.stopMeters();
    this.forwardAll();
  }

  /** Throws if traffic between two nodes can escape the current faults. */
  audit(): void {
    if (!this.hasFaults || this.hasOneNode() || !hasProc(fs)) return;
    // A port that a node opens during a read appears to have no owner, so a second read must confirm a problem.
    const problems = this.findBypasses();
    if (problems.length === 0) return;
    const confirmed = this.findBypasses().find((problem) => problems.includes(problem));
    if (confirmed !== undefined) throw new ChaosError('proxy-bypassed', confirmed);
  }

  /** Closes all ports and connections. */
  async close(): Promise<void> {
    for (const { flows } of this.connections) flows[0]!.reset();
    this.heal();
    clearTimeout(this.lookupTimer);
    await Promise.all(this.servers.map((server) => once(server.close(), 'close')));
  }

  private findBypasses(): string[] {
    const sockets = this.identifyCallers();
    const listeners = new Map<number, string>();
    for (const { owner, localPort, remotePort } of sockets) if (remotePort === 0) listeners.set(localPort, owner);

    const problems: string[] = [];
    for (const { listenPort: port, callee: id, external } of this.routes) {
      if (external !== undefined) {
        listeners.set(external.port, id);
      } else if (listeners.get(port) === CLIENT && this.affected.has(id)) {
        problems.push(
          `the connections of ${id} cannot be identified, because the process on its port ${port} is not a descendant ` +
            'that this user may inspect; run the program directly, without Docker or sudo',
        );
      }
    }

    for (const { owner: from, remotePort } of sockets) {
      const misused = this.routes.find(({ port, caller = from }) => port === remotePort && caller !== from);
      const to = misused?.callee ?? listeners.get(remotePort) ?? CLIENT;
      if (from === CLIENT || to === CLIENT) continue;
      if (!this.links.has(pair(from, to)) && !this.links.has(pair(to, from))) continue;

      if (misused !== undefined) {
        problems.push(
          `${from} is connected to ${to} on the proxy port for ${misused.caller}, so a network fault between them has ` +
            "no effect; if nodes learn addresses from each other, use proxyPorts: 'shared'",
        );
      } else {
        problems.push(
          `${from} is connected directly to ${to} on port ${remotePort}, so a network fault between them has no ` +
            `effect; configure ${to} to advertise its proxy's \`port\`, and ${from} to connect to it`,
        );
      }
    }

    return problems;
  }

  /** With one node, every caller is a client, and no socket table is needed. */
  private hasOneNode(): boolean {
    return this.routes.every(({ callee }) => callee === this.routes[0]!.callee);
  }

  private accept(near: Socket, { callee, caller, port, listenPort, external }: Route): void {
    if (external?.isRunning === false) return void near.resetAndDestroy();

    const far = connect({ host: HOST, port: external?.port ?? listenPort, noDelay: true, allowHalfOpen: true });
    const connection: Connection = {
      ports: pair(near.remotePort, port),
      callee,
      caller: this.hasOneNode() ? CLIENT : caller,
      flows: [],
      lookups: 0,
      uncounted: { inbound: 0, outbound: 0 },
    };

    connection.flows.push(
      new Flow(near, far, () => this.faultsOf(connection, 'inbound')),
      new Flow(far, near, () => this.faultsOf(connection, 'outbound')),
    );
    near.on('data', ({ length }) => this.count(connection, length, 0));
    far.on('data', ({ length }) => this.count(connection, 0, length));
    this.connections.add(connection);

    for (const socket of [near, far]) {
      socket.on('close', () => {
        if (near.destroyed && far.destroyed) this.connections.delete(connection);
      });
    }
  }

  private count({ caller, callee, uncounted }: Connection, inbound = 0, outbound = 0): void {
    uncounted.inbound += inbound;
    uncounted.outbound += outbound;
    if (caller === undefined) return;
    this.traffic.add([caller, callee], uncounted.inbound);
    this.traffic.add([callee, caller], uncounted.outbound);
    Object.assign(uncounted, { inbound: 0, outbound: 0 });
  }

  private faultsOf({ caller, callee, lookups }: Connection, direction: 'inbound' | 'outbound'): LinkFaults {
    if (!this.affected.has(callee)) return {};
    if (caller !== undefined) {
      return this.links.get(direction === 'inbound' ? pair(caller, callee) : pair(callee, caller)) ?? {};
    }
    if (lookups < MAX_LOOKUPS && this.lookupTimer === undefined) this.scheduleLookup();
    return { cut: 'hold' };
  }

  private scheduleLookup(): void {
    const lookUp = (): unknown => (performance.now() < nextLookupAt ? this.scheduleLookup() : this.identifyCallers());
    this.lookupTimer = setTimeout(lookUp, Math.max(0, nextLookupAt - performance.now()));
  }

  /** Looks up the callers of all new connections, and returns the socket table. */
  private identifyCallers(): OpenSocket[] {
    const startedAt = performance.now();
    const sockets = readSocketTable(this.trees());
    const owners = new Map(sockets.map(({ localPort, remotePort, owner }) => [pair(localPort, remotePort), owner]));
    for (const connection of this.connections) {
      connection.caller ??= owners.get(connection.ports);
      connection.lookups++;
      this.count(connection);
    }

    clearTimeout(this.lookupTimer);
    this.lookupTimer = undefined;

    // Lookups block the clients too, so they get at most a third of the time.
    const now = performance.now();
    nextLookupAt = now + Math.max(BATCH_MS, 2 * (now - startedAt));
    this.forwardAll();
    return sockets;
  }

  private forwardAll(): void {
    for (const { flows } of this.connections) for (const flow of flows) flow.forward();
  }
}
