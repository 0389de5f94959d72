/** Starts a member: a `replicate()` service whose state machine is the store, and the store's background tasks. */
import type { Clock } from '@dsys/core/driver';
import { type HealthIssue, NotApplied, OutcomeUnknown } from '@dsys/core/service';
import * as shared from '@dsys/core/service/internal';
import { RaftNode } from '@dsys/raft/driver';
import { KvError } from '../errors.ts';
import type { Command } from '../store/commands.ts';
import { isAdopted } from './backup/backup-revisions.ts';
import { EmbeddedBackend } from './embedded-backend.ts';
import { LeaseRequests } from './leases/lease-requests.ts';
import { LeaseTimers } from './leases/lease-timers.ts';
import type { LocalBackend } from './local-backend.ts';
import { LocalStore } from './local-store.ts';
import { AutoCompaction } from './maintenance/auto-compaction.ts';
import { HashCheck } from './maintenance/hash-check.ts';
import type { KvSettings } from './options.ts';
import { Proposer } from './requests/proposer.ts';
import { quotaWarnings } from './telemetry/health.ts';

/** The parts of a running member. */
export interface Embedded {
  readonly backend: LocalBackend;
  readonly service: ReturnType<typeof shared.serviceOf<RaftNode>>;
  readonly replica: shared.Replica<RaftNode>;
  readonly clock: Clock;
  readonly settings: KvSettings;
  /** A random integer that differs on every start, for the IDs of requests to other members. */
  readonly nonce: number;
  /** The sources of the warnings that the store and its servers add to `health()`. */
  readonly warningSources: Set<() => HealthIssue[]>;
  /** Checkpoints the leases if this member leads. It gives up at the deadline, or after a short timeout. */
  prepareHandover(deadline?: Partial<shared.Deadline>): Promise<void>;
}

/** A member that is starting. */
export interface Starting {
  /** The life cycle of the underlying service. */
  readonly member: shared.Member<RaftNode>;
  /** Resolves when the member has caught up. */
  readonly started: Promise<Embedded>;
}

const TICK_MS = 100;
/** Timeout of one attempt at a background command. */
const ATTEMPT_MS = 2_000;
/** Maximum time by which lease checkpoints delay a handover. Without a majority, they end after one attempt. */
const HANDOVER_MS = 5_000;
/** Space in a command for the encoding of its operations, and for metadata. */
const COMMAND_OVERHEAD_BYTES = 2 ** 20;

/** The sockets of a member. One in memory has none. */
interface Host {
  /** Throws if the network cannot use a new member's address. */
  checkAddress(address: string): void;
  serveAdmin(node: RaftNode): void;
}

export function startEmbedded(settings: KvSettings, environment: shared.ServiceEnvironment, host?: Host): Starting {
  const { clock, random } = environment;
  const local = new LocalStore(settings, clock, random() * 2 ** 20 + (random() % 2 ** 20));
  const maxCommandBytes = settings.maxRequestBytes + COMMAND_OVERHEAD_BYTES;
  const stateCheck = new HashCheck(local);
  const warningSources: Embedded['warningSources'] = new Set();
  const member: shared.Member<RaftNode> = new shared.Member(
    { ...settings, maxCommandBytes, checkIntervalMs: null, stateCheck, application: local.machine },
    environment,
    {
      parts: [{ warnings: () => [...warningSources].flatMap((source) => source()) }],
      prepareHandover: () => started.then((embedded) => embedded.prepareHandover()),
      onAwaitingRepair: (running) =>
        host?.serveAdmin(shared.adminViewOf(shared.serviceOf(member, running, host.checkAddress))),
    },
  );

  const assemble = (running: shared.RunningMember<RaftNode>): Embedded => {
    const { replica } = running;
    const isExcluded = (): boolean => replica.quarantine.isExcluded;
    // The leases in a store that has diverged may be wrong, so its member neither renews nor expires them.
    const leadingTerm = (): number => (replica.leader === replica.id && !isExcluded() ? replica.node.leadingTerm() : 0);

    local.isExcluded = isExcluded;
    const proposer = new Proposer(settings, local, replica);
    const tryCommand = (command: Command): Promise<boolean> =>
      proposer.submit(command, shared.deadlineIn(clock, ATTEMPT_MS), 'urgent').then(() => true, falseIfExpected);
    const timers = new LeaseTimers({
      clock,
      store: () => local.store,
      leadingTerm,
      sync: async () => (await replica.sync()) && isAdopted(backend, replica),
      tryCommand,
    });

    const prepareHandover: Embedded['prepareHandover'] = ({ atMs = Number.POSITIVE_INFINITY, signal } = {}) =>
      shared.withSignal(clock, { atMs: Math.min(atMs, clock.now() + HANDOVER_MS), signal }, (over) =>
        Promise.race([timers.checkpointAll(), shared.whenAborted(over)]),
      );

    // A leader that is being removed steps down as soon as the new configuration commits.
    replica.events.on('members', (members) => {
      if (members.some(({ id, state }) => id === replica.id && state === 'leaving')) void prepareHandover();
    });

    let closing: Promise<void> | undefined;
    const nonce = random();
    const leases = new LeaseRequests(replica, timers, nonce);
    const backend: EmbeddedBackend = new EmbeddedBackend({
      settings,
      local,
      replica,
      proposer,
      leases,
      random,
      close() {
        if (leadingTerm() !== 0) closing ??= prepareHandover().finally(() => member.close());
        return closing ?? member.close();
      },
    });

    proposer.counts.observe(replica.metrics);
    warningSources.add(() => quotaWarnings(backend.status(), settings.history === null));

    replica.tasks.add(TICK_MS, timers);
    replica.tasks.add(TICK_MS, { tick: () => local.reclaim(), isPending: () => local.isReclaimPending });

    const compaction = settings.history && new AutoCompaction(settings.history, settings.quotaBytes);
    let isCompacting = false;
    replica.tasks.add(TICK_MS, {
      async tick() {
        const revision = compaction?.target(local.store, clock.now()) ?? null;
        isCompacting = revision !== null && replica.leader === replica.id;
        if (isCompacting) await tryCommand({ type: 'compact', revision: revision! });
      },
      isPending: () => isCompacting,
      dueAtMs: () => compaction?.dueAtMs() ?? Number.POSITIVE_INFINITY,
    });

    void shared.whenAborted(replica.signal).then(() => {
      stateCheck.cancel();
      local.watches.close(shared.interrupted('closed'));
    });
    const service = shared.serviceOf(member, running, host?.checkAddress);
    return { backend, service, replica, clock, settings, nonce, warningSources, prepareHandover };
  };

  const started: Promise<Embedded> = member.start(RaftNode).then(assemble);
  return { member, started };
}

function falseIfExpected(error: unknown): false {
  if (error instanceof NotApplied || error instanceof OutcomeUnknown || error instanceof KvError) return false;
  throw error;
}
