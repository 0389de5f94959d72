/** The step of a member's start in which it catches up, reaches the format floor, and publishes its disk and its code. */
import { StartupFailed } from '../../../replicated/errors.ts';
import { memberIn } from '../../../replicated/registry.ts';
import type { Startup } from '../../cluster/startup.ts';
import type { WaitLog } from '../../cluster/wait-log.ts';
import { pause } from '../../deadline.ts';
import type { PoisonDetector } from '../../diagnostics/poison-detector.ts';
import type { DigestJournal } from '../../divergence/replay/digest-journal.ts';
import type { Objections } from '../../divergence/replay/objections.ts';
import { OVERRIDE, type ReplayVerifier } from '../../divergence/replay/replay-verifier.ts';
import type { WitnessWait } from '../../divergence/replay/replay-witness.ts';
import type { StartingCheck } from '../../divergence/replay/starting-check.ts';
import type { Rollout } from '../../releases/rollout.ts';
import type { FormatFloor } from '../levels/format-floor.ts';
import type { LevelNegotiation } from '../levels/level-negotiation.ts';
import type { Part } from '../part.ts';
import type { Replica } from '../replica.ts';
import { type RestoreContext, raiseRestoredIndex } from './restored-index.ts';

type CatchUpContext = RestoreContext &
  Pick<Replica, 'node' | 'quarantine' | 'settings' | 'signal' | 'silenceMs' | 'sync' | 'unlistedPeers'>;

export interface CatchUpHost {
  readonly startup: Startup;
  readonly waits: WaitLog;
  readonly poison: PoisonDetector | undefined;
  readonly journal: DigestJournal | null;
  newSessionKey(): string;
  onAwaitingRepair(): void;
}

interface OtherParts {
  readonly check: StartingCheck;
  readonly floor: FormatFloor;
  readonly levels: Pick<LevelNegotiation, 'tick'>;
  readonly objections: Pick<Objections, 'send'>;
  readonly replay: Pick<ReplayVerifier, 'hasAcceptedChange'>;
  /** Null if the service has a custom state machine. */
  readonly rollout: Rollout | null;
  readonly witnessWait: WitnessWait;
  /** Starts the state checks and the repair. Further calls have no effect. */
  startChecks(): void;
}

/** Pause between the first attempts of a start. Members often start together, so an early retry usually succeeds. */
const EARLY_RETRY_MS = 5;
/** Pause between the attempts of a start that has outlasted an election timeout. */
const RETRY_MS = 20;
const REPAIR_PAUSE_MS = 100;

export class CatchUp implements Part {
  /** Whether this is the first start of an initial member. */
  isCreating = false;
  /** Whether the start is waiting for a repair. */
  awaitsRepair = false;
  isFinished = false;
  private readonly context: CatchUpContext;
  private readonly host: CatchUpHost;
  private readonly parts: OtherParts;

  constructor(context: CatchUpContext, host: CatchUpHost, parts: OtherParts) {
    this.context = context;
    this.host = host;
    this.parts = parts;
  }

  async start(): Promise<void> {
    const { clock, quarantine, signal, silenceMs, unlistedPeers } = this.context;
    const slowFromMs = clock.now() + silenceMs / 2;
    while (!(await this.attempt())) await pause(clock, clock.now() < slowFromMs ? EARLY_RETRY_MS : RETRY_MS, signal);

    this.awaitsRepair = false;
    quarantine.isReplayContested = false;
    unlistedPeers.dropInitial();
    await this.host.startup.finish();
    this.isFinished = true;
  }

  /** Makes one attempt to catch up and publish this member's commands. Returns whether the member is ready. */
  private async attempt(): Promise<boolean> {
    const { id, clock, quarantine, registry, settings, signal, sync, trySystem } = this.context;
    const { startup, poison, journal, newSessionKey } = this.host;
    const { check, floor, replay, rollout, startChecks, witnessWait } = this.parts;
    signal.throwIfAborted();
    if (!(await sync())) return false;

    poison?.finish();
    journal?.onCaughtUp();
    if (replay.hasAcceptedChange) {
      // The next start must not need `allowReplayMismatch` again.
      journal?.write();
      await journal?.written();
    }

    if (!this.awaitsRepair) quarantine.onCaughtUp();
    if (quarantine.isExcluded && !this.mayStartUndecided()) {
      await this.awaitRepair();
      await pause(clock, REPAIR_PAUSE_MS, signal);
      return false;
    }

    if (!(await raiseRestoredIndex(this.context, startup.record, floor))) return false;

    const { diskId, incarnation, clusterId, initialMembers } = startup.record;
    if (rollout !== null && !(await rollout.initialize())) return false;

    this.isCreating ||= initialMembers.length > 0 && memberIn(registry(), id) === undefined;
    const commands = rollout?.commandsToPublish(this.isCreating) ?? [];

    const isPublished = (): boolean => {
      const own = memberIn(registry(), id);
      return own?.diskId === diskId && JSON.stringify(own.commands) === JSON.stringify(commands);
    };

    if (!isPublished()) {
      const { address } = settings;
      const sessionKey = newSessionKey();
      await trySystem({ type: 'publish', id, address, diskId, incarnation, clusterId, sessionKey, commands });
    }

    if (!isPublished() || !(await floor.reach())) return false;

    await rollout?.advance();
    const isSettled = this.mayStartUndecided() || (!quarantine.isExcluded && (rollout?.isSettled ?? true));
    if (!isSettled || memberIn(registry(), id)?.state === 'joining') return false;
    if (!check.isDue && !witnessWait.isDue) return true;

    // The next attempt waits for the repair, if a check excludes this member.
    startChecks();
    if (!check.isDue) return witnessWait.attempt();

    await check.attempt();
    return false;
  }

  /**
   * An undecided member finishes its start, because no other could take the operator's requests. One whose replay is contested
   * does not, because it would then serve as soon as a second member with the same edit agrees.
   */
  private mayStartUndecided(): boolean {
    const { quarantine } = this.context;
    return quarantine.isIn('undecided') && !quarantine.isReplayContested;
  }

  /** Does the work that a repair needs from the parts that have not started yet. */
  private async awaitRepair(): Promise<void> {
    const { id, node, quarantine } = this.context;
    const { floor, levels, objections, rollout, startChecks } = this.parts;
    // A dispute ends with the next check, in which the only voter is a majority.
    if (!quarantine.isInDispute && node.status().members?.voters.every((voter) => voter.id === id)) {
      throw new StartupFailed('replay-mismatch', `${quarantine.problem} No other voter can repair it. ${OVERRIDE}`);
    }
    if (!(await floor.reach()) || !quarantine.isExcluded) return;

    startChecks();
    if (!this.awaitsRepair) this.host.onAwaitingRepair();
    this.awaitsRepair = true;
    this.host.waits.waitingFor('the repair of this member', quarantine.reasons()[0]!.detail);
    await levels.tick();
    await rollout?.tick();

    // This member may be a witness whose code is correct, but its report has no vote.
    if (quarantine.isIn('unverified')) await objections.send();
  }
}
