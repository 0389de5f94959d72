/** Crashes and restarts members, makes them lie, and compares their states. */
import { describeError } from '../../../runner/worker/evaluate.ts';
import { type Member, PROTOCOLS, type ProtocolName } from '../model.ts';
import type { Cluster } from './clusters.ts';
import { checksumOf, type Definition, type Functions } from './definition.ts';

interface Tracked {
  readonly id: string;
  status: Member['status'];
  isLying: boolean;
  /** Counts crashes and restarts, so that the result of an earlier restart is ignored. */
  boot: number;
  /** The state as it was last seen. A snapshot or a repair replaces `root`. */
  seen: { readonly root: unknown; readonly position: number; readonly text: string; readonly checksum: number };
}

/** A liar applies each call, but replies with a false result. All liars give the same one. */
function lying(functions: Functions): Functions {
  const lie = (run: Functions[string]): Functions[string] =>
    function (this: unknown, ...args) {
      run.apply(this, args);
      return 'a lie';
    };
  return Object.fromEntries(Object.entries(functions).map(([name, run]) => [name, lie(run)]));
}

export class Members {
  private readonly cluster: Cluster;
  private readonly definition: Definition;
  private readonly quorum: number;
  private readonly print: (text: string) => void;
  private readonly all: readonly Tracked[];

  constructor(cluster: Cluster, protocol: ProtocolName, definition: Definition, print: (text: string) => void) {
    this.cluster = cluster;
    this.definition = definition;
    this.quorum = PROTOCOLS[protocol].quorum;
    this.print = print;
    this.all = PROTOCOLS[protocol].members.map((id) => ({
      id,
      status: 'up',
      isLying: false,
      boot: 0,
      seen: this.look(id),
    }));
    for (const member of this.all) this.watch(member);
  }

  async change(type: 'crash' | 'restart' | 'toggle-lying', id: string): Promise<void> {
    const member = this.all.find((each) => each.id === id)!;
    const boot = ++member.boot;
    member.status = type === 'crash' ? 'crashed' : 'starting';
    if (type === 'crash') return this.cluster.crash(id);
    if (type === 'toggle-lying') member.isLying = !member.isLying;
    const { commands, queries = {} } = this.definition.service;
    try {
      await this.cluster.restart(
        id,
        member.isLying ? { commands: lying(commands), queries: lying(queries) } : { commands, queries },
      );
      if (member.boot === boot) this.watch(member);
    } catch (error) {
      if (member.boot === boot) this.fail(member, error);
    }
  }

  view(): Member[] {
    const up = this.all.filter(({ status }) => status === 'up');
    for (const member of up) member.seen = this.look(member.id, member.seen);
    const followed = up.map(({ id }) => this.cluster.member(id).leader);
    return this.all.map(({ id, status, isLying, seen }) => ({
      ...{ id, status, isLying, state: seen.text },
      isLeader: status === 'up' && followed.filter((leader) => leader === id).length >= this.quorum,
      agreement: status === 'up' ? agreementOf(seen, up) : 'agrees',
    }));
  }

  /** Starts a state check if states differ, so that the members notice it too. Returns whether it did. */
  checkIfDiverged(): boolean {
    const diverged = this.view().find(({ agreement }) => agreement === 'differs');
    const check = diverged && this.cluster.checkState?.(diverged.id);
    check?.catch(() => undefined); // The members log the result.
    return check !== undefined;
  }

  private look(id: string, before?: Tracked['seen']): Tracked['seen'] {
    const [root, position] = [this.cluster.stateOf(id), this.cluster.positionOf(id)];
    if (before?.position === position && before.root === root) return before;
    return { root, position, text: this.definition.describeState(root), checksum: checksumOf(root) };
  }

  private watch(member: Tracked): void {
    const { id, boot } = member;
    member.status = 'up';
    this.cluster.member(id).on('closed', ({ error }) => {
      if (member.boot === boot) this.fail(member, error);
    });
  }

  private fail(member: Tracked, error: unknown): void {
    member.status = 'failed';
    this.print(`${member.id} has stopped. ${describeError(error)}`);
  }
}

function agreementOf(own: Tracked['seen'], members: readonly Tracked[]): Member['agreement'] {
  const others = members.map(({ seen }) => seen).filter(({ checksum }) => checksum !== own.checksum);
  const isInMajority = others.length < members.length / 2;
  if (!isInMajority && others.some(({ position }) => position === own.position)) return 'differs';
  return others.some(({ position }) => position > own.position) ? 'behind' : 'agrees';
}
