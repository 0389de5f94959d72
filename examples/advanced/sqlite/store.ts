/** The typed writes and reads of one member, with a bound on the calls that may wait for the cluster. */
import { type CustomService, NotApplied, type ServiceCallOptions } from '@dsys/core/service';
import { type operations, queries } from './orders.js';
import { decode, encode, type Result, type Sql } from './state-machine.js';

type Operations = typeof operations;

const MAX_PENDING_CALLS = 256;

export class Store {
  private readonly member: CustomService<unknown>;
  private readonly sql: Sql;
  private pendingCalls = 0;

  constructor(member: CustomService<unknown>, sql: Sql) {
    this.member = member;
    this.sql = sql;
  }

  /** Runs an operation on all members. */
  async write<Name extends keyof Operations>(
    name: Name,
    argument: Parameters<Operations[Name]>[1],
    options: ServiceCallOptions = {},
  ): Promise<Result<ReturnType<Operations[Name]>>> {
    return decode(await this.admit(() => this.member.propose(encode([name, argument]), options)));
  }

  /** Runs a query on this member, once it has applied every acknowledged write. */
  read(name: keyof typeof queries, id: string): Promise<object | undefined> {
    return this.admit(() => this.member.read(() => queries[name](this.sql, id)));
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
