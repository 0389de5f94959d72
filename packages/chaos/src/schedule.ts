/** Fault schedules: functions that inject faults while clients run. Jepsen calls this role the nemesis. */
import { type OptionNames, resolveOptions } from '@dsys/codec';
import type { Cluster, FaultKind } from './cluster-types.ts';
import { ChaosError } from './errors.ts';
import { requireIntegers, requireNumbers, requireSubsets } from './validation.ts';

/**
 * The argument of a fault schedule. If `until` or `progress` times out, the run ends and cannot be `ok`.
 *
 * @category Recording
 */
export interface FaultContext {
  /** The cluster under test. */
  readonly cluster: Cluster;
  /** Draws a seeded number in [0, 1). */
  random(): number;
  /** Waits for a number of milliseconds. */
  sleep(ms: number): Promise<void>;
  /** Waits until `count` more operations have succeeded. Unlike `sleep`, it suits fast and slow machines alike. */
  progress(count: number): Promise<void>;
  /**
   * Retries `check` until its result is truthy.
   *
   * @param what - A description of the condition, such as "a new primary".
   * @param timeoutMs - The default is the run's `waitTimeoutMs`.
   */
  until(what: string, check: () => unknown, timeoutMs?: number): Promise<void>;
  /**
   * Adds a line to the summary.
   *
   * @internal
   */
  note?(line: string): void;
  /**
   * Waits until every client has completed each kind of operation. Returns false on a timeout.
   *
   * @internal
   */
  awaitRecovery?(): Promise<boolean>;
}

/**
 * Options of {@link randomFaults}.
 *
 * @category Recording
 */
export interface RandomFaultsOptions {
  /**
   * Kinds of fault. Each occurs once before any is repeated.
   *
   * @defaultValue those of the five that are available, which the summary lists
   */
  readonly kinds?: readonly FaultKind[];
  /**
   * Nodes to choose from. Each is chosen once before any is repeated.
   *
   * @defaultValue all running nodes
   */
  readonly nodes?: readonly string[];
  /**
   * Number of faults.
   *
   * @defaultValue five, and then more until each node has been killed, paused and partitioned, or has had each of `kinds`
   */
  readonly count?: number;
  /**
   * Duration of each fault, in milliseconds. It must exceed the system's failover timeout, and should exceed its leases.
   *
   * @defaultValue 2,000. Without any option, the schedule ends with one fault of 8,000.
   */
  readonly durationMs?: number;
}

const NAMES: OptionNames<RandomFaultsOptions> = { kinds: true, nodes: true, count: true, durationMs: true };
const KINDS: readonly FaultKind[] = ['kill', 'pause', 'partition', 'one-way', 'delay'];
/** The faults that every node gets by default, because a bug in one node shows only if that node is hit. */
const KINDS_PER_NODE: readonly FaultKind[] = ['kill', 'pause', 'partition'];
const OPERATIONS_BETWEEN_FAULTS = 40;
/** It outlasts the common timeout of 5 s, plus the 2 s for which a client may be stuck in an earlier call. */
const LONG_FAULT_MS = 8000;

/**
 * Returns a schedule of one fault at a time, which the seed of the run determines. Before and after each fault, it waits
 * for 40 successful operations, and after each, until every client has recovered. Without options, it ends by cutting all
 * nodes off from each other for 8 s, and takes about 13 s plus 8 s per node.
 *
 * That last fault expires leases, but causes no failover, because no majority remains. Only a failover timeout below
 * `durationMs` is tested. The summary states both limits.
 *
 * @example
 * ```ts
 * import { randomFaults } from '@dsys/chaos';
 *
 * const faults = randomFaults({ kinds: ['kill', 'partition'], count: 10 });
 * ```
 * @category Recording
 */
export function randomFaults(options: RandomFaultsOptions = {}): (context: FaultContext) => Promise<void> {
  resolveOptions('randomFaults', options, NAMES);
  const { kinds = KINDS, count = 5, durationMs = 2000 } = options;
  requireSubsets({ kinds }, KINDS);
  requireIntegers({ count }, 1);
  requireNumbers({ durationMs }, 0);

  const hasLongFault = Object.values(options).every((value) => value === undefined);
  return async (context) => {
    const { cluster, random, sleep, progress, note, awaitRecovery } = context;
    const { nodes = cluster.ids.filter((id) => cluster.isRunning(id)) } = options;
    requireSubsets({ nodes }, cluster.ids);

    const available = kinds.flatMap((kind) =>
      nodes.filter((id) => cluster.whyUnavailable(kind, id) === undefined).map((id) => ({ kind, id })),
    );
    const usable = kinds.filter((kind) => available.some((fault) => fault.kind === kind));
    const reasons = new Set(kinds.flatMap((kind) => nodes.flatMap((id) => cluster.whyUnavailable(kind, id) ?? [])));
    if (usable.length < (options.kinds?.length ?? 1)) throw new ChaosError('unsupported', [...reasons].join('\n'));

    note?.(`randomFaults uses ${usable.join(', ')}.`);
    for (const reason of reasons) note?.(`Left out: ${reason}.`);

    const nextKind = withoutReplacement(usable, random);
    const nextNode = withoutReplacement(nodes, random);
    const requiredKinds = options.count === undefined ? (options.kinds ?? KINDS_PER_NODE) : [];
    let required = available.filter(({ kind }) => requiredKinds.includes(kind));

    function nextFault(): { kind: FaultKind; id: string } {
      const kind = nextKind();
      let id = nextNode();
      while (cluster.whyUnavailable(kind, id) !== undefined) id = nextNode();
      return { kind, id };
    }

    /** Ends a fault. Returns `false` if a client does not recover. */
    async function recover(): Promise<boolean> {
      await cluster.recover();
      // A later kill would repair an instance that never recovers by itself.
      if ((await awaitRecovery?.()) === false) return false;
      await progress(OPERATIONS_BETWEEN_FAULTS);
      return true;
    }

    await progress(OPERATIONS_BETWEEN_FAULTS);
    for (let i = 0; i < count || required.length > 0; i++) {
      await sleep(50 * random()); // Otherwise every fault would directly follow a response.
      const { kind, id } = i < count ? nextFault() : required[Math.floor(random() * required.length)]!;
      required = required.filter((fault) => fault.kind !== kind || fault.id !== id);

      const peers = cluster.ids.filter((other) => other !== id);
      const draw = random();
      await inject(cluster, kind, id, peers.length > 0 ? peers : ['client'], draw);
      await sleep(durationMs);

      // Independent servers, such as those of Redlock, have traffic only with clients.
      if (options.count === undefined && peers.length > 0 && cluster.events.at(-1)?.traffic?.isUnused) {
        await inject(cluster, kind, id, ['client'], draw);
        await sleep(durationMs);
      }
      if (!(await recover())) return;
    }

    if (hasLongFault) {
      await sleep(50 * random());
      await injectLongFault(context, available, durationMs);
      if (!(await recover())) return;
    }

    const shortMs = durationMs.toLocaleString('en');
    const longestMs = hasLongFault ? LONG_FAULT_MS.toLocaleString('en') : shortMs;
    note?.(
      `The longest fault lasted ${longestMs} ms, and only failover timeouts below ${shortMs} ms were covered. For a longer timeout or lease, raise durationMs.`,
    );
  };
}

/**
 * There is only one long fault, so it must expire as many timeouts as possible: it cuts every link between nodes, while
 * clients still reach each node. If those links are unused, it cuts one node off from the clients. Without network
 * faults, it pauses or kills one node.
 */
async function injectLongFault(
  { cluster, random, sleep }: FaultContext,
  available: readonly { kind: FaultKind; id: string }[],
  shortMs: number,
): Promise<void> {
  const kind =
    (['partition', 'pause'] as const).find((each) => available.some((fault) => fault.kind === each)) ?? 'kill';
  const targets = available.filter((fault) => fault.kind === kind);
  const { id } = targets[Math.floor(random() * targets.length)]!;
  const { ids } = cluster;

  if (kind === 'partition' && ids.length > 1) {
    const firstEvent = cluster.events.length;
    for (let i = 1; i < ids.length; i++) cluster.partition(ids[i - 1]!, ids.slice(i));
    await sleep(shortMs);
    const isUsed = cluster.events.slice(firstEvent).some(({ traffic }) => traffic?.isUnused === false);
    if (isUsed) return sleep(LONG_FAULT_MS - shortMs);
  }

  await inject(cluster, kind, id, ['client'], 0);
  await sleep(LONG_FAULT_MS);
}

async function inject(cluster: Cluster, kind: FaultKind, id: string, others: string[], draw: number): Promise<void> {
  switch (kind) {
    case 'kill':
      return cluster.kill(id);
    case 'pause':
      return cluster.pause(id);
    case 'partition':
      return cluster.partition(id, others);
    case 'one-way':
      if (draw < 0.5) return cluster.partition(id, others, { oneWay: true });
      return cluster.partition(others, id, { oneWay: true });
    case 'delay':
      return cluster.delay(id, others, Math.ceil(200 * draw));
  }
}

/** Returns a function that draws items without replacement, and starts again when none is left. */
function withoutReplacement<T>(items: readonly T[], random: () => number): () => T {
  const left: T[] = [];
  return () => {
    if (left.length === 0) left.push(...items);
    return left.splice(Math.floor(random() * left.length), 1)[0]!;
  };
}
