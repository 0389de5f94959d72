/** The typed writes and reads of one member, with a bound on the calls that may wait for the cluster. */
import { type CustomService, NotApplied, type ServiceCallOptions } from '@dsys/core/service';
import { type Deployment, readDeployments } from './deployments.ts';
import { decode } from './log-format.ts';
import type { Migration } from './migrator.ts';
import { type operations, queries } from './orders.ts';
import { MIGRATE, type Outcome, RECORD_DEPLOYMENT, type Result, type SqliteMachine } from './state-machine.ts';

type Operations = typeof operations;

const MAX_PENDING_CALLS = 256;

export class Store {
  private readonly member: CustomService<unknown>;
  private readonly machine: SqliteMachine;
  private pendingCalls = 0;

  constructor(member: CustomService<unknown>, machine: SqliteMachine) {
    this.member = member;
    this.machine = machine;
  }

  /** Runs an operation on all members. If it throws anything but a violation, this rejects, and nothing has changed. */
  write<Name extends keyof Operations>(
    name: Name,
    argument: Parameters<Operations[Name]>[1],
    options: ServiceCallOptions = {},
  ): Promise<Result<ReturnType<Operations[Name]>>> {
    return this.admit(async () => {
      await this.checkDeployed(name, options);
      const outcome = await this.submit<ReturnType<Operations[Name]>>(name, argument, options);
      if ('error' in outcome) throw new Error(`The operation "${name}" failed: ${outcome.error}`);
      return outcome;
    });
  }

  /** Records this member's code. Call it once, before any write. */
  async recordDeployment(deployment: Deployment, options: ServiceCallOptions): Promise<void> {
    await this.submit(RECORD_DEPLOYMENT, deployment, options);
  }

  /** Runs a migration on all members. Returns false if it had already run. */
  async migrate(migration: Migration, options: ServiceCallOptions): Promise<boolean> {
    const outcome = await this.submit<boolean>(MIGRATE, migration, options);
    if ('value' in outcome) return outcome.value;

    const reason = 'error' in outcome ? outcome.error : outcome.violation;
    throw new Error(`Migration ${migration.number} was refused, so the database stays as it was. ${reason}`);
  }

  /** Runs a query on this member, once it has applied every acknowledged write. */
  read(name: keyof typeof queries, id: string): Promise<object | undefined> {
    return this.admit(() => this.member.read(() => queries[name](this.machine.sql, id)));
  }

  /** A dry run keeps a command out of the log if it would stop every member, or change nothing. */
  private async submit<T>(name: string, argument: unknown, options: ServiceCallOptions): Promise<Outcome<T>> {
    const command = this.machine.commandFor(name, argument);
    const outcome = await this.member.read(() => this.machine.dryRun<T>(command), options);
    if ('error' in outcome || 'violation' in outcome || (name === MIGRATE && outcome.value === false)) return outcome;

    return decode(await this.member.propose(command, options));
  }

  /** Refuses an operation that some member lacks, because that member would have to stop. */
  private async checkDeployed(name: string, options: ServiceCallOptions): Promise<void> {
    const lacking = readDeployments(this.machine.sql).filter(({ operationNames }) => !operationNames.includes(name));
    if (lacking.length === 0) return;

    const members = await this.member.members.list(options);
    const ids = lacking.map(({ id }) => id).filter((id) => members.some((member) => member.id === id));
    if (ids.length > 0) {
      throw new NotApplied(
        'rejected',
        `The operation "${name}" is missing on ${ids.join(', ')}. Deploy it there, and retry.`,
      );
    }
  }

  private async admit<T>(call: () => Promise<T>): Promise<T> {
    if (this.pendingCalls >= MAX_PENDING_CALLS) {
      throw new NotApplied('overloaded', `${MAX_PENDING_CALLS} requests are already waiting. Retry later.`);
    }

    this.pendingCalls++;
    try {
      return await call();
    } finally {
      this.pendingCalls--;
    }
  }
}
