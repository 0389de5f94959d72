/**
 * An operator's pause of the alarm. It is a flag in the registry, so it holds for every leader, across restarts, and in a
 * backup. A backup that was taken without a pause needs the option `pauseAlarm`, which takes effect before the first call.
 */

import type { HealthIssue } from '../../driver/telemetry/health.ts';
import { NotApplied } from '../../replicated/errors.ts';
import type { Deadline } from '../deadline.ts';
import type { Part } from '../member/part.ts';
import type { Replica } from '../member/replica.ts';

export type PauseContext = Pick<Replica, 'family' | 'registry' | 'settings' | 'system' | 'tasks' | 'trySystem'>;

const RETRY_MS = 100;

export class AlarmPause implements Part {
  private readonly context: PauseContext;
  /** Whether the option has paused the alarm on this member, and the log does not have that pause yet. */
  private isLocal: boolean;

  constructor(context: PauseContext) {
    this.context = context;
    this.isLocal = context.settings.pauseAlarm === true;
  }

  get isPaused(): boolean {
    return this.isLocal || this.context.registry().isAlarmPaused;
  }

  /** Puts the option's pause in the log. If the first attempt fails, the start goes on, and a task retries. */
  start(): Promise<void> | undefined {
    if (this.context.settings.pauseAlarm !== true) return undefined;
    const retry = { tick: () => this.logPause(), isPending: () => this.isLocal };
    return this.logPause().then(() => this.context.tasks.add(RETRY_MS, retry));
  }

  async pause(deadline: Deadline): Promise<void> {
    this.checkService('pauseAlarm');
    await this.context.system({ type: 'setAlarmPaused', isPaused: true }, deadline);
  }

  async resume(deadline: Deadline): Promise<void> {
    this.checkService('resumeAlarm');
    await this.context.system({ type: 'setAlarmPaused', isPaused: false }, deadline);
    this.isLocal = false;
  }

  warnings(): HealthIssue[] {
    if (!this.isPaused) return [];
    const remedy = `call resumeAlarm(), or run dsys ${this.context.family} resume-alarm`;
    return [{ code: 'alarm-paused', detail: `The alarm is paused. To resume it, ${remedy}.` }];
  }

  private async logPause(): Promise<void> {
    if (!this.isLocal) return;
    if (await this.context.trySystem({ type: 'setAlarmPaused', isPaused: true })) this.isLocal = false;
  }

  private checkService(method: string): void {
    const { application } = this.context.settings;
    if (!('initialState' in application) || application.shard !== undefined) {
      throw new NotApplied('rejected', `${method} requires a replicate() service with commands.`);
    }
  }
}
