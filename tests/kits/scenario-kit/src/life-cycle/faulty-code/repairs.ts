/**
 * Checks which states are replaced, and follows the remedy that the members print. The simulations of services and of shards
 * share it. A state is described by its *fault*, which is empty for the correct state, and names the member that caused it.
 *
 * No two members cause the same fault. A majority for a wrong state therefore needs a copy, and must never replace a correct one.
 */
import { chance, pick, type Random } from '@dsys/core';
import type { ServiceNode, ServiceNodeOptions, ServiceProtocol } from '@dsys/core/service';
import { adminViewOf, type Member, type Replica, type RunningMember, serviceOf } from '@dsys/core/service/internal';
import type { ServiceEnv } from '@dsys/sim';
import type { Checks } from '../types.ts';

export const REPAIR_CASES = {
  spread: 'a member receives a wrong snapshot',
  disputed: 'a majority that needs a copy excludes a correct member',
  excludedDonor: 'an excluded member is chosen',
  cancelled: 'a repair is cancelled',
  completed: 'all members end with the chosen state',
  donorCrash: 'the donor crashes during a repair',
  otherCrash: 'another member crashes during a repair',
} as const;

const REMEDY = 'repair({ from';
/** The guide's table, to which a refusal refers. It has a repair, and `allowReplayMismatch` for changed calls. */
const REFUSAL_TABLE = 'If a replay is refused';
const CHANGED_CALL = 'now writes other values';
const CANCEL_SHARE = 0.15;
const MISTAKE_SHARE = 0.1;

const hasOpenRepair = ({ registry }: Replica): boolean => (registry().repair?.waitingFor.length ?? 0) > 0;

/** The admin routes that the CLI uses. */
interface Routes {
  compare(options: object): Promise<{ index?: number; states?: { id: string; checksum?: string }[] }>;
  startRepair(from: string, checkIndex: number, options: object): Promise<{ outcome: string }>;
  cancelRepair(options: object): Promise<{ outcome: string }>;
}

export class Repairs<State> {
  /** The errors of the members whose latest start was refused. */
  readonly refusals = new Map<string, string>();
  /** The members whose running process has replaced its state with a copy. */
  readonly replaced = new Set<string>();
  /** The members whose running process has kept the different result of its replay. */
  readonly keptReplays = new Set<string>();
  private readonly checks: Checks;
  private readonly random: Random;
  private readonly faultIn: (state: State) => string;
  private readonly members = new Map<string, Member<ServiceNode>>();
  /** The faults that have reached a second member. */
  private readonly spread = new Set<string>();
  /** The faults that the operator has chosen, by the index of the comparison. */
  private readonly choices = new Map<number, string>();

  constructor(checks: Checks, random: Random, faultIn: (state: State) => string) {
    this.checks = checks;
    this.random = random;
    this.faultIn = faultIn;
  }

  /** Whether any member knows of an open repair. One that waits for a snapshot may have missed its end. */
  get isRepairing(): boolean {
    return this.replicas().some(hasOpenRepair);
  }

  /** Whether a repair is open on the member that has applied the most. Otherwise, the operator can request another. */
  get isRepairOpen(): boolean {
    const appliedBy = ({ node }: Replica): number => node.status().appliedIndex ?? 0;
    const [latest] = this.replicas().sort((a, b) => appliedBy(b) - appliedBy(a));
    return latest !== undefined && hasOpenRepair(latest);
  }

  /** Whether a member's health or refusal asks for a repair. */
  get isRequested(): boolean {
    const isRefused = [...this.refusals.values()].some((message) => message.includes(REFUSAL_TABLE));
    return isRefused || this.messages().some((message) => message.includes(REMEDY));
  }

  /** Returns the members that are refused because a call writes other values than their digests show. */
  refusedForDigests(): string[] {
    return [...this.refusals].filter(([, message]) => message.includes(CHANGED_CALL)).map(([id]) => id);
  }

  /** Whether a wrong state can have a majority, or the operator's approval. Without `fault`, any wrong state counts. */
  hasSupport(fault?: string): boolean {
    const supported = [...this.spread, ...this.choices.values()].filter((each) => each !== '');
    return fault === undefined ? supported.length > 0 : supported.includes(fault);
  }

  /** Returns undefined if the member is down, or has no state yet. */
  faultOn(id: string): string | undefined {
    const state = this.members.get(id)?.running?.replica.runner?.state;
    return state === undefined ? undefined : this.faultIn(state as State);
  }

  /**
   * Starts a member under observation.
   *
   * @param onChunk - Called with each chunk that the node reads from an offset of a snapshot, which it does only to send it.
   */
  start<N extends ServiceNode>(
    env: ServiceEnv,
    member: Member<N>,
    protocol: ServiceProtocol<N>,
    onChunk: () => void,
  ): Promise<RunningMember<N>> {
    const { id } = env;
    this.members.set(id, member as unknown as Member<ServiceNode>);
    this.refusals.delete(id);
    env.signal.addEventListener('abort', () => this.onExit(id));

    const observed = (options: ServiceNodeOptions): ServiceNodeOptions => {
      const { storage } = options;
      const read: typeof storage.snapshots.read = async function* (name, range) {
        for await (const chunk of storage.snapshots.read(name, range)) {
          if (range !== undefined) onChunk();
          yield chunk;
        }
      };
      return { ...options, storage: { ...storage, snapshots: { ...storage.snapshots, read } } };
    };

    const started = member.start({
      family: protocol.family ?? 'raft',
      bootstrap: (options) => protocol.bootstrap(observed(options)),
      join: (options) => protocol.join(observed(options)),
      restart: (options) => {
        // Every start tries this method first, and the member opens its machine before it restores any state.
        const machine = options.stateMachine as Replica['replaceable'];
        const open = machine.open.bind(machine);
        machine.open = () => {
          this.observeRestores(member.running!.replica);
          open();
        };
        return protocol.restart(observed(options));
      },
    });

    started.catch((error: Error) => this.refusals.set(id, error.message));
    return started;
  }

  /** Call it when a member logs its exclusion. */
  onExcluded(id: string, reason: string): void {
    if (this.faultOn(id) === '' && this.hasSupport() && reason.includes('keeps its state')) {
      this.checks.covered(REPAIR_CASES.disputed);
    }
  }

  /** Does what the CLI does, in the process of the member `via`. The operator mostly knows which state is correct. */
  async request({ id: via, clock }: ServiceEnv): Promise<void> {
    const { checks, random } = this;
    const member = this.members.get(via);
    if (!member?.isReady && !member?.running?.catchUp.awaitsRepair) return;

    const routes: Routes = Reflect.get(adminViewOf(serviceOf(member, member.running!)), 'service');
    const options = { timeoutMs: 5_000 };
    const { index, states = [] } = await routes.compare(options);
    const shown = states.filter(({ id, checksum }) => checksum && this.faultOn(id) !== undefined).map(({ id }) => id);
    // Without a majority, a member that needs a snapshot gets one only during the repair, and cannot report before.
    const isUndecided = member.running!.replica.quarantine.isIn('undecided');
    const mayWait = !isUndecided && shown.length + this.refusals.size < states.length;
    if (shown.length === 0 || mayWait) return;

    const correct = shown.filter((id) => this.faultOn(id) === '');
    // The operator never accepts a wrong migration, whose fault names no member.
    const edited = shown.filter((id) => !this.faultOn(id)!.includes('migration'));
    const from = pick(random, correct.length === 0 || chance(random, MISTAKE_SHARE) ? edited : correct);
    this.choices.set(index!, this.faultOn(from)!);
    if (this.members.get(from)!.running?.replica.quarantine.isExcluded) checks.covered(REPAIR_CASES.excludedDonor);

    const { outcome } = await routes.startRepair(from, index!, options);
    if (outcome !== 'started' || !chance(random, CANCEL_SHARE)) return;

    await clock.sleep(pick(random, [100, 700, 1_400]));
    if ((await routes.cancelRepair(options)).outcome === 'cancelled') checks.covered(REPAIR_CASES.cancelled);
  }

  /** Whether these members serve the same state without a complaint. If so, it must be the chosen or the correct one. */
  hasRecovered(ids: readonly string[]): boolean {
    const fault = this.faultOn(ids[0]!)!;
    const serves = (id: string): boolean => this.members.get(id)?.health().ready === true && this.faultOn(id) === fault;
    if (!ids.every(serves) || this.isRepairing || this.isRequested) return false;

    const { repair } = this.members.get(ids[0]!)!.running!.replica.registry();
    if (repair !== null) this.checks.covered(REPAIR_CASES.completed);
    const isExpected =
      repair === null ? fault === '' || this.hasSupport(fault) : fault === this.choices.get(repair.checkIndex);
    if (!isExpected) {
      this.checks.violated(`All members end with the state "${fault}", which the operator did not choose.`);
    }

    return true;
  }

  private replicas(): Replica[] {
    return [...this.members.values()].flatMap(({ running }) => running?.replica ?? []);
  }

  private messages(): string[] {
    const healths = [...this.members.values()].map((member) => member.health());
    return healths.flatMap(({ reasons, warnings }) => [...reasons, ...warnings]).map(({ detail }) => detail);
  }

  private onExit(id: string): void {
    const repair = this.members.get(id)!.running?.replica.registry().repair;
    this.members.delete(id);
    this.replaced.delete(id);
    this.keptReplays.delete(id);
    if (repair?.waitingFor.length) this.checks.covered(REPAIR_CASES[repair.from === id ? 'donorCrash' : 'otherCrash']);
  }

  private observeRestores({ id, machine, replaceable }: Replica): void {
    const { covered, violated } = this.checks;
    const restore = machine.restore.bind(machine);
    machine.restore = async (chunks) => {
      const [before, { repair }] = [this.faultOn(id), machine.registry];
      await restore(chunks);
      if (replaceable.isReplacing) this.replaced.add(id);
      const fault = this.faultOn(id);
      const isDonor =
        repair?.from === id && repair.waitingFor.length > 0 && machine.registry.repair?.index === repair.index;
      if (isDonor && fault !== before) violated(`The state of the donor ${id} was overwritten with "${fault}".`);
      if (!fault) return;

      if (replaceable.isReplacing && before === '' && ![...this.choices.values()].includes(fault)) {
        violated(`The correct state of ${id} was replaced with "${fault}".`);
      }

      if (fault.startsWith(id)) return;

      this.spread.add(fault);
      if (!replaceable.isReplacing) covered(REPAIR_CASES.spread);
    };
  }
}
