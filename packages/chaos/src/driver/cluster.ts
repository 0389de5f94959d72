/** Combines processes and proxies into a cluster, and keeps the timeline of its faults. */
import { chmodSync, chownSync, mkdirSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { outOfRange, resolveOptions, wrongType } from '@dsys/codec';
import { checkClusterOptions, checkLinkFaults } from '../cluster-options.ts';
import type {
  Cluster,
  ClusterEvent,
  ClusterNode,
  ClusterOptions,
  Endpoint,
  FaultKind,
  LinkFaults,
  NodeOptions,
  Side,
} from '../cluster-types.ts';
import { ChaosError, logExcerpt, messageOf } from '../errors.ts';
import type { Link } from '../traffic.ts';
import { requireNumbers, requireOneOf, requireSubsets } from '../validation.ts';
import { ExternalNode } from './external.ts';
import { type Command, Processes } from './processes.ts';
import { TcpProxy } from './proxy.ts';
import { waitUntilReady } from './readiness.ts';
import { CLIENT } from './socket-table.ts';
import { printProgress, reportProgress } from './waiting.ts';
import { onRunnerExit } from './watchdog.ts';

/** Time for a node to release what SIGKILL would leave behind, such as PostgreSQL's shared memory. */
const GRACE_MS = 1000;
const READY_TIMEOUT_MS = 60_000;

/**
 * Starts programs behind TCP proxies on 127.0.0.1, and waits until they are ready. They are killed when the cluster is
 * closed, or when the test's process dies.
 *
 * @throws ChaosError with a node's log, if the node exits or times out before it is ready.
 * @example
 * ```ts
 * import { cluster } from '@dsys/chaos';
 *
 * const system = await cluster({
 *   nodes: {
 *     db: { command: ({ listenPort, dir }) => ['redis-server', '--bind', '127.0.0.1', '--port', listenPort, '--dir', dir] },
 *     app: { command: ({ listenPort }, { db }) => ['node', 'app.js', listenPort, db.port], after: ['db'] },
 *   },
 * });
 * system.partition('app', 'db');
 * console.log((await fetch(`http://${system.nodes.app.address}/health`)).status);
 * await system.close();
 * ```
 * @category Cluster
 */
export async function cluster<Id extends string, Port extends string = never>(
  options: ClusterOptions<Id, Port>,
): Promise<Cluster<Id, Port>> {
  checkClusterOptions(options);
  const system = new ProcessCluster(options);
  const close = (): void => void system.close();
  try {
    await system.allocate();
    options.signal?.throwIfAborted();
    options.signal?.addEventListener('abort', close);
    onRunnerExit(close, system.signal);
    await system.startAll();
    return system as Cluster<string, string> as Cluster<Id, Port>;
  } catch (error) {
    await system.close();
    throw options.signal?.reason ?? error;
  } finally {
    options.signal?.removeEventListener('abort', close);
  }
}

class ProcessCluster implements Cluster<string, string> {
  readonly ids: readonly string[];
  readonly nodes: Record<string, ClusterNode<string>> = {};
  readonly events: ClusterEvent[] = [];
  private readonly options: ClusterOptions<string, string>;
  private readonly programs = new Map<string, NodeOptions<string, string>>();
  private readonly externals = new Map<string, ExternalNode>();
  /** With a proxy port per caller, the addresses that each program is given. */
  private readonly views = new Map<string, Record<string, ClusterNode<string>>>();
  private readonly processes: Processes;
  private readonly proxy = new TcpProxy(() => this.processes.trees());
  private readonly faulty = new Map<string, 'paused' | 'down'>();
  /** The latest start and the latest kill of each node, which may still be in progress. */
  private readonly starts = new Map<string, Promise<void>>();
  private readonly kills = new Map<string, Promise<unknown>>();
  private readonly lifetime = new AbortController();
  private closing: Promise<void> | undefined;

  constructor(options: ClusterOptions<string, string>) {
    this.options = options;
    this.ids = Object.keys(options.nodes);
    const dir = mkdtempSync(join(tmpdir(), 'dsys-chaos-'));
    chmodSync(dir, 0o711); // A node that runs as another user must reach its own directory.
    this.processes = new Processes(dir, (id) => this.commandOf(id));
  }

  get signal(): AbortSignal {
    return this.lifetime.signal;
  }

  async allocate(): Promise<void> {
    const { nodes, proxyPorts, readyTimeoutMs = READY_TIMEOUT_MS } = this.options;
    for (const [id, node] of Object.entries(nodes)) {
      if ('external' in node) {
        this.externals.set(id, new ExternalNode(id, node, readyTimeoutMs));
      } else {
        this.programs.set(id, node);
      }
      const endpoints = await this.listen(id, proxyPorts === 'per-caller' ? CLIENT : undefined);
      this.nodes[id] = { id, dir: this.createDir(id), ...endpoints };
    }

    if (proxyPorts !== 'per-caller') return;

    for (const caller of this.programs.keys()) {
      const view = { ...this.nodes };
      for (const id of this.ids) if (id !== caller) view[id] = { ...view[id]!, ...(await this.listen(id, caller)) };
      this.views.set(caller, view);
    }
  }

  async startAll(): Promise<void> {
    const ready = new Map<string, Promise<void>>();
    for (const id of this.ids) {
      const { after = [], autoStart = true } = this.programs.get(id) ?? {};
      if (!autoStart) continue;
      const started = Promise.all(after.map((other) => ready.get(other))).then(() => this.start(id));
      ready.set(id, started);
    }
    await Promise.all(ready.values());
  }

  async start(id: string): Promise<void> {
    await this.kills.get(id);
    // An external node is not running until its hook has returned, and the hook must not be called twice.
    if (!this.isRunning(id) && !this.externals.get(id)?.isStarting) this.starts.set(id, this.launch(id));
    await this.starts.get(id);
  }

  async stop(id: string, options: { readonly timeoutMs?: number } = {}): Promise<number | null> {
    const { timeoutMs = 30_000 } = resolveOptions('stop', options, { timeoutMs: true });
    requireNumbers({ timeoutMs }, 0);
    this.resume(id); // A paused process cannot handle the signal.
    let exitCode: number | null = null;
    await this.takeDown(id, 'stop', async () => {
      exitCode = await this.processes.stop(id, timeoutMs);
    });
    return exitCode;
  }

  kill(id: string): Promise<void> {
    return this.takeDown(id, 'kill', () => this.processes.kill(id));
  }

  async wipe(id: string): Promise<void> {
    if (this.externals.has(id)) throw new ChaosError('unsupported', `${id} is external, so it cannot be wiped`);
    return this.takeDown(id, 'wipe', () => this.processes.wipe(id).then(() => this.createDir(id)));
  }

  pause(id: string): void {
    if (!this.isRunning(id) || this.faulty.has(id)) return;
    this.requireAvailable('pause', id);
    this.processes.pause(id);
    this.faulty.set(id, 'paused');
    this.addEvent('pause', id);
  }

  resume(id: string): void {
    if (!this.isRunning(id) || this.faulty.get(id) !== 'paused') return;
    this.processes.resume(id);
    this.faulty.delete(id);
    this.addEvent('resume', id);
  }

  partition(from: Side, to?: Side, options: { readonly oneWay?: boolean } = {}): void {
    const { oneWay = false } = resolveOptions('partition', options, { oneWay: true });
    requireOneOf({ oneWay }, [true, false]);
    const others = to ?? this.ids.filter((id) => ![from].flat().includes(id));
    if (others.length === 0) throw outOfRange('to', '"client" if no other node is left', to);
    const links = [...this.linksOf(from, others), ...(oneWay ? [] : this.linksOf(others, from))];
    this.changeLinks('partition', `${from} ${oneWay ? '→' : '↔'} ${others}`, links, { cut: 'hold' });
  }

  delay(from: Side, to: Side, delayMs: number): void {
    requireNumbers({ delayMs }, 0);
    this.changeLinks('delay', `${from} → ${to} by ${delayMs} ms`, this.linksOf(from, to), { delayMs });
  }

  link(from: Side, to: Side, faults: LinkFaults): void {
    checkLinkFaults(faults);
    this.changeLinks('link', `${from} → ${to} ${JSON.stringify(faults)}`, this.linksOf(from, to), faults);
  }

  heal(): void {
    if (!this.proxy.hasFaults) return;
    try {
      this.proxy.audit();
    } finally {
      this.proxy.heal();
      this.addEvent('heal', 'all links');
    }
  }

  async recover(): Promise<void> {
    try {
      this.heal();
    } finally {
      for (const id of this.ids) this.resume(id);
      await Promise.all([...this.faulty.keys()].map((id) => this.start(id)));
    }
  }

  whyUnavailable(kind: FaultKind, id: string): string | undefined {
    requireOneOf({ id }, this.ids);
    if (kind !== 'kill' && kind !== 'pause') return this.proxy.whyUnavailable();
    const external = this.externals.get(id);
    if (kind === 'kill') {
      return external?.canRestart === false
        ? `${id} is external, and cannot be killed without a start hook`
        : undefined;
    }
    if (external !== undefined) return `${id} is external, so it cannot be paused`;
    return process.platform === 'win32' ? 'Windows has no SIGSTOP, so a pause needs Linux or macOS' : undefined;
  }

  isRunning(id: string): boolean {
    requireOneOf({ id }, this.ids);
    return this.externals.get(id)?.isRunning ?? this.processes.isRunning(id);
  }

  log(id: string): string {
    requireOneOf({ id }, this.ids);
    return this.processes.log(id);
  }

  close(): Promise<void> {
    this.lifetime.abort(new ChaosError('closed', 'the cluster is closed'));
    this.closing ??= this.processes
      .close(GRACE_MS)
      .finally(() => this.proxy.close())
      .finally(() => this.restoreExternals());
    return this.closing;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** Opens a proxy for each port of a node. Further callers get proxies to the same listening ports. */
  private async listen(
    id: string,
    caller: string | undefined,
  ): Promise<Endpoint & { ports: Record<string, Endpoint> }> {
    const open = (existing: Endpoint | undefined, external?: ExternalNode): Promise<Endpoint> =>
      this.proxy.listen(id, { caller, external, ...(existing && { listenPort: existing.listenPort }) });
    const node = Object.hasOwn(this.nodes, id) ? this.nodes[id] : undefined;
    const ports: Record<string, Endpoint> = {};
    for (const name of this.options.ports ?? []) ports[name] = await open(node?.ports[name]);
    return { ports, ...(await open(node, this.externals.get(id))) };
  }

  private async restoreExternals(): Promise<void> {
    for (const [id, external] of this.externals) {
      await Promise.allSettled([this.kills.get(id), this.starts.get(id)]);
      await external.restore();
    }
  }

  private requireAvailable(kind: FaultKind, id: string): void {
    const reason = this.whyUnavailable(kind, id);
    if (reason !== undefined) throw new ChaosError('unsupported', reason);
  }

  private async launch(id: string): Promise<void> {
    this.signal.throwIfAborted();
    const { onProgress = printProgress } = this.options;
    const external = this.externals.get(id);
    const stopProgress = reportProgress(onProgress, () => `waiting for ${id} to become ready`);
    try {
      if (external === undefined) return await this.spawn(id);
      await external.start(this.nodes[id]!, this.signal);
      this.faulty.delete(id);
      this.addEvent('start', id);
    } finally {
      stopProgress();
    }
  }

  private async spawn(id: string): Promise<void> {
    const { readyTimeoutMs = READY_TIMEOUT_MS } = this.options;
    const child = this.processes.start(id);
    this.faulty.delete(id);
    this.addEvent('start', id);
    child.once('exit', () => {
      if (this.faulty.get(id) === 'down' || this.signal.aborted) return;
      this.faulty.set(id, 'down');
      this.addEvent('exit', id);
    });

    try {
      await waitUntilReady(child, this.nodes[id]!, this.programs.get(id)!.ready, readyTimeoutMs);
    } catch (error) {
      this.signal.throwIfAborted();
      throw new ChaosError('not-ready', `${id} did not become ready. ${messageOf(error)}. ${logExcerpt(this.log(id))}`);
    }
  }

  private async takeDown(id: string, type: 'stop' | 'kill' | 'wipe', action: () => Promise<unknown>): Promise<void> {
    this.signal.throwIfAborted();
    this.requireAvailable('kill', id);
    const external = this.externals.get(id);
    if (this.isRunning(id)) this.faulty.set(id, 'down');
    this.addEvent(type, id);
    const ended = external === undefined ? action() : external.stop().finally(() => this.proxy.disconnect(id));
    this.kills.set(id, Promise.allSettled([this.kills.get(id), ended]));
    await this.kills.get(id);
    await ended;
  }

  private changeLinks(type: ClusterEvent['type'], target: string, links: readonly Link[], faults: LinkFaults): void {
    for (const [from, to] of links) this.proxy.change(from, to, faults);
    const time = performance.now();
    try {
      this.proxy.audit();
    } finally {
      // The audit attributes earlier bytes to their links, so the meter starts after it.
      this.events.push({ time, type, target, isFaulty: true, traffic: this.proxy.traffic.startMeter(links) });
    }
  }

  private linksOf(from: Side, to: Side): Link[] {
    this.signal.throwIfAborted();
    const [sources, targets] = [[from].flat(), [to].flat()];
    requireSubsets({ from: sources }, [...this.ids, CLIENT]);
    const remaining = [...this.ids, CLIENT].filter((id) => !sources.includes(id));
    requireSubsets({ to: targets }, remaining);
    return sources.flatMap((source) => targets.map((target): Link => [source, target]));
  }

  private commandOf(id: string): Command {
    const { command, env, user } = this.programs.get(id)!;
    const nodes = this.views.get(id) ?? this.nodes;
    const words = command(nodes[id]!, nodes);
    if (!Array.isArray(words) || words.length === 0) {
      throw wrongType(`the result of nodes.${id}.command`, 'an array with a program and its arguments', words);
    }

    for (const [i, word] of words.entries()) {
      if (typeof word !== 'string' && typeof word !== 'number') {
        throw wrongType(`element ${i} of nodes.${id}.command`, 'a string or a number', word);
      }
    }

    const [program, ...args] = words.map(String);
    const variables = Object.entries(env?.(nodes[id]!, nodes) ?? {}).map(([name, value]) => [name, `${value}`]);
    return { program: program!, args, env: Object.fromEntries(variables), user };
  }

  private createDir(id: string): string {
    const dir = this.processes.dirOf(id);
    const user = this.programs.get(id)?.user;
    mkdirSync(dir, { mode: 0o700 });
    if (user !== undefined) chownSync(dir, user.uid, user.gid);
    return dir;
  }

  private addEvent(type: ClusterEvent['type'], target: string): void {
    this.events.push({ time: performance.now(), type, target, isFaulty: this.faulty.size > 0 || this.proxy.hasFaults });
  }
}
