/**
 * Decides whether a member of a typed service may answer from its state. `repair.ts` does the work between the stages.
 *
 *     serving ──diverges──► diverged ──state replaced──► replaced ──a majority agrees──► confirmed ──snapshot──► serving
 *
 * A member that diverges again after a replacement is `halted` until it restarts, because its code is the likely cause.
 *
 * Guarantee: from format level 5, a member that has applied the reports of a majority with another checksum answers
 * nothing from that state. The verdict is part of applying the last report, and so precedes all later results. A marker
 * carries it across restarts, and is removed only once a snapshot of the confirmed state is durable. Until the marker is
 * durable, the replay of the member's own report repeats the verdict.
 *
 * A state that is known to be wrong takes no part in later checks, so it cannot help to outvote a correct member.
 */
import type { NodeId } from '@dsys/transport';
import type { Storage } from '@dsys/wal';
import { SnapshotRefused } from '../../executor/failure-marks.js';
import type { CommandRunner } from '../../replicated/command-runner.js';
import { messageOf, NotApplied } from '../../replicated/errors.js';
import type { LogAccess } from '../member/log-access.js';
import type { Settings } from '../options.js';
import type { HealthIssue, ServiceNode } from '../protocol.js';
import type { MetricSet } from '../telemetry/metric-set.js';
import { readMarker, replacedStateName, setMarker, writeFile } from './files.js';
import { tally } from './majority.js';

/** The format level from which a diverged member is excluded. */
export const EXCLUSION_LEVEL = 5;

/** The parts of a member that its quarantine uses. */
export interface QuarantineContext extends Pick<LogAccess, 'registry'> {
  readonly id: NodeId;
  readonly node: Pick<ServiceNode, 'status'>;
  readonly runner: Pick<CommandRunner, 'serializer'> | null;
  readonly settings: Pick<Settings, 'allowReplayMismatch' | 'log'>;
}

const OUTVOTED = 'A command was edited without a new version, or is not deterministic.';
const REPAIRING = 'It serves again once it has copied the state of the other members, and a majority agrees with it.';
const HALTED =
  'It had already been repaired, so it stays excluded. Restart it with the same code as the other members.';

export class Quarantine {
  stage: 'serving' | 'diverged' | 'replaced' | 'confirmed' | 'halted' = 'serving';
  /** Describes the latest divergence. */
  problem = '';
  private readonly context: QuarantineContext;
  private readonly storage: Pick<Storage, 'boot' | 'snapshots'>;
  private readonly incarnation: number;
  /** The latest check that this process has computed. The checksum is null if the state could not be serialized. */
  private own: { readonly index: number; readonly checksums: readonly (string | null)[] } | null = null;
  /** The index for the marker, or null if the member needs none. */
  private outvotedAt: number | null = null;
  private storedMarker: number | null | 'unknown' = null;
  private storing: Promise<void> = Promise.resolve();
  private wasReplaced = false;
  /** Says where the replaced state is. It is null until that state has been handled. */
  private keptState: string | null = null;

  /** @param incarnation - The log index from which reports under this member's ID are from its present disk. */
  constructor(context: QuarantineContext, storage: Pick<Storage, 'boot' | 'snapshots'>, incarnation: number) {
    this.context = context;
    this.storage = storage;
    this.incarnation = incarnation;
  }

  get isExcluded(): boolean {
    return this.stage !== 'serving';
  }

  get isStateWrong(): boolean {
    return this.stage === 'diverged' || this.stage === 'halted';
  }

  /** Continues the exclusion of an earlier process. Call it before the node starts. */
  async load(): Promise<void> {
    if (this.context.runner === null) return;
    this.storedMarker = await readMarker(this.storage.snapshots);
    if (this.storedMarker !== null) this.markOutvoted(this.storedMarker);
  }

  /** Records this member's result of a state check. */
  onChecksums(index: number, checksums: readonly string[]): void {
    this.own = { index, checksums: this.context.runner?.serializer.error ? [null] : checksums };
  }

  /** Compares this member's checksum with the majority's. Call it whenever a report has been applied. */
  onReport(): void {
    const { node, runner, registry } = this.context;
    const { formatLevel, checkIndex, checksums } = registry();
    if (formatLevel < EXCLUSION_LEVEL || runner === null) return;
    const own = this.ownChecksums();
    const [agreed] = own.length === 0 ? [] : tally(checksums, node).majority;
    if (agreed === undefined) return;
    if (!own.includes(agreed.checksum)) this.markOutvoted(checkIndex);
    else if (this.stage === 'replaced') this.stage = 'confirmed';
  }

  /** Excludes the member, also after a restart, because its snapshot may already hold the wrong state. */
  markOutvoted(index: number): void {
    if (this.isStateWrong || this.context.settings.allowReplayMismatch) return;
    this.markDiverged(index, OUTVOTED);
    this.outvotedAt = index;
    this.storeMarker().catch(() => undefined); // The repair retries it.
  }

  /**
   * Excludes the member because of the entry that it is applying. That needs no marker: no snapshot covers the entry,
   * so a restart applies it again, and succeeds if the code was corrected.
   */
  markDiverged(index: number, cause: string): void {
    const { id, settings } = this.context;
    if (this.isStateWrong) return;
    this.problem = `This member's state differs from the cluster's at log index ${index}. ${cause}`;
    if (settings.allowReplayMismatch) {
      settings.log('warn', `${this.problem} It serves that state, because allowReplayMismatch is set.`, { node: id });
      return;
    }
    this.stage = this.wasReplaced ? 'halted' : 'diverged';
    settings.log('error', 'excluded this member', { node: id, index, reason: this.detail() });
  }

  /** Writes or removes the marker, if necessary. It rejects if the disk fails. */
  storeMarker(): Promise<void> {
    const update = async (): Promise<void> => {
      const { outvotedAt, storage } = this;
      const { id, settings } = this.context;
      if (outvotedAt === this.storedMarker) return;
      this.storedMarker = 'unknown';
      await setMarker(storage.snapshots, outvotedAt);
      this.storedMarker = outvotedAt;
      if (outvotedAt !== null) settings.log('info', 'stored the exclusion', { node: id, index: outvotedAt });
    };
    this.storing = this.storing.then(update, update);
    return this.storing;
  }

  /** Stores the wrong state before it is replaced, because the majority may be wrong instead. It rejects if the disk fails. */
  async keepState(index: number, snapshot: () => AsyncIterable<Uint8Array>): Promise<void> {
    if (!this.isStateWrong || this.keptState !== null) return;
    const { id, settings } = this.context;
    const name = replacedStateName(index, this.storage.boot);
    try {
      await writeFile(this.storage.snapshots, name, snapshot());
      this.keptState = `The replaced state is kept as the snapshot "${name}", which replayData() can read.`;
    } catch (error) {
      if (!(error instanceof SnapshotRefused)) throw error;
      this.keptState = `The replaced state could not be kept: ${messageOf(error)}`;
    }
    settings.log('warn', this.keptState, { node: id });
  }

  onReplaced(): void {
    this.wasReplaced = true;
    this.own = null;
    this.stage = 'replaced';
  }

  /** Ends the exclusion, unless the member has diverged again. Call it once a snapshot of the confirmed state is durable. */
  async readmit(): Promise<void> {
    if (this.isStateWrong) return;
    this.outvotedAt = null;
    await this.storeMarker();
    if (this.isStateWrong) return;
    this.stage = 'serving';
    this.context.settings.log('info', 'repaired this member', { node: this.context.id });
  }

  /** Returns the error for a call or read, or null if the member serves. */
  readonly refusal = (): NotApplied | null =>
    this.isExcluded ? new NotApplied('diverged', `${this.detail()} Use another member meanwhile.`) : null;

  reasons(): HealthIssue[] {
    return this.isExcluded ? [{ code: 'excluded', detail: this.detail() }] : [];
  }

  warnings(): HealthIssue[] {
    if (!this.wasReplaced) return [];
    const detail = `This member had diverged, and has copied the state of the others. ${this.keptState} Check that all members run the same code. A restart clears this warning.`;
    return [{ code: 'state-replaced', detail }];
  }

  observe(metrics: MetricSet): void {
    const description = '1 while this member does not serve, because its state has diverged.';
    metrics.observe('gauge', { name: 'dsys.service.excluded', unit: '{state}', description }, (put) =>
      put(Number(this.isExcluded)),
    );
  }

  private detail(): string {
    return `${this.problem} ${this.stage === 'halted' ? HALTED : REPAIRING}`;
  }

  /** A replay skips most checks, so it relies on what the previous process reported. */
  private ownChecksums(): readonly (string | null)[] {
    const { checkIndex, checksums } = this.context.registry();
    if (this.own?.index === checkIndex) return this.own.checksums;
    if (this.wasReplaced || checkIndex < this.incarnation) return [];
    return checksums.filter(({ id }) => id === this.context.id).map(({ checksum }) => checksum);
  }
}
