/** A service with a leader, in virtual time. n3 and n5 are in a region that is 70 ms away from the other members. */
import { openKvIn } from '@dsys/kv/testing';
import { replicateIn as replicateOnPaxos } from '@dsys/paxos/service-testing';
import { replicateIn as replicateOnRaft } from '@dsys/raft/service-testing';
import { WideArea } from '@dsys/scenario-kit/wide-area';

export const COUNTER = {
  state: { count: 0, blobs: new Map<number, Uint8Array>() },
  commands: {
    add: (state) => ++state.count,
    keep: (state, key: number, bytes: Uint8Array) => void state.blobs.set(key, bytes),
  },
  queries: { count: (state) => state.count },
};

const OPEN = { Raft: replicateOnRaft, 'Multi-Paxos': replicateOnPaxos, kv: openKvIn };
export type Service = keyof typeof OPEN;
export const SERVICES = Object.keys(OPEN) as Service[];

const CALL = { timeoutMs: 5_000 };
const isDistant = (id: string): boolean => id === 'n3' || id === 'n5';

export class TwoRegions {
  readonly area: WideArea;
  readonly service: Service;
  readonly ids: string[];
  /** The members that have started, and are still running. */
  readonly members = {};
  /** Returns a member's further options. */
  optionsOf = (_id: string): object => ({});
  /** Each election's winner and time. */
  readonly elections: { readonly id: string; readonly atMs: number }[] = [];

  constructor(service: Service, voters = 3, seed = 1) {
    this.service = service;
    this.ids = Array.from({ length: voters }, (_, i) => `n${i + 1}`);
    this.area = new WideArea(1, seed);
    this.area.roundTripMs = (from, to) => (isDistant(from) === isDistant(to) ? 1 : 70);
  }

  get leader(): string | undefined {
    return this.ids.find((id) => this.members[id]?.leader === id);
  }

  /** Starts all members, makes one of them the leader, and runs the script. */
  run<T>(leader: string, script: () => Promise<T>): Promise<T> {
    return this.area.run(async () => {
      await Promise.all(this.ids.map((id) => this.start(id)));
      await this.area.sleep(1_000);
      await this.lead(leader);
      this.elections.length = 0;
      return script();
    });
  }

  async start(id: string): Promise<void> {
    const given = this.optionsOf(id);
    const definition = this.service === 'kv' || 'stateMachine' in given ? {} : COUNTER;
    const options = { ...definition, ...given, members: this.ids, log: () => undefined };
    const member = await OPEN[this.service](this.area.machine(id), options);
    member.on('closed', () => undefined);
    member.node.on('role', ({ role }) => {
      if (role === 'leader' && this.members[id] === member) this.elections.push({ id, atMs: this.area.now });
    });
    this.members[id] = member;
  }

  crash(id: string): void {
    delete this.members[id];
    this.area.crash(id);
  }

  /** Resolves with the duration of `close()`, in ms. */
  close(id: string): Promise<number> {
    const member = this.members[id];
    delete this.members[id];
    return this.area.timed(() => member.close());
  }

  async lead(id: string): Promise<void> {
    while (this.leader !== id) {
      await this.members[this.leader!]?.node.transferLeadership(id);
      await this.area.sleep(200);
    }
  }

  /** Resolves with a number that rises with each write. */
  async write(id: string): Promise<number> {
    const member = this.members[id];
    return this.service === 'kv' ? (await member.put('k', 'v', CALL)).revision : member.with(CALL).call.add();
  }

  /** Resolves with the number of the latest write. */
  async read(id: string): Promise<number> {
    const member = this.members[id];
    return this.service === 'kv' ? ((await member.get('k', CALL))?.modRevision ?? 0) : member.with(CALL).query.count();
  }
}
