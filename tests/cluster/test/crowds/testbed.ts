/** Three members in virtual time, the faults that hit them, and counters of their work. */
import { WideArea, type WideAreaMachine } from '@dsys/scenario-kit/wide-area';
import { MEMBERS } from '../distance/clusters.ts';

export const OUTAGE_MS = 4_000;

interface Member {
  readonly leader: string | null;
  on(event: 'leader' | 'closed', listener: (event: never) => void): unknown;
  close(): Promise<void>;
}

export class Testbed<M extends Member = Member> {
  readonly area: WideArea;
  /** The member that holds the crowd, or serves its client. It follows, and no fault stops it. */
  holder!: M;
  holderId!: string;
  leaderId!: string;
  timers = 0;
  /** Whether a client's attempts fail at once, as they do when no member is listening. */
  refusesClients = false;
  private readonly open: (machine: WideAreaMachine) => Promise<M>;
  private readonly members = new Map<string, M>();
  /** The timers and frames of a frozen member. */
  private readonly frozen = new Map<string, (() => void)[]>();

  constructor(open: (machine: WideAreaMachine) => Promise<M>, roundTripMs: number, seed: number) {
    this.area = new WideArea(roundTripMs, seed);
    this.open = open;

    const { clock } = this.area;
    const { wakeAfter } = clock;
    clock.wakeAfter = (ms, task) => {
      this.timers++;
      return wakeAfter(ms, task);
    };
  }

  /** The timers and frames of all machines so far. */
  get work(): number {
    return this.timers + this.area.sentFrames;
  }

  async startCluster(): Promise<void> {
    await Promise.all(MEMBERS.map((id) => this.start(id)));
    await this.area.sleep(2_000);
    this.leaderId = this.members.get('n1')!.leader!;
    this.holderId = MEMBERS.find((id) => id !== this.leaderId)!;
    this.holder = this.members.get(this.holderId)!;
  }

  async start(id: string): Promise<void> {
    const { clock, transport, ...machine } = this.area.machine(id);
    const unlessFrozen = (task: () => void) => void (this.frozen.get(id)?.push(task) ?? task());

    function wakeAfter(ms: number, task: () => void) {
      let isCancelled = false;
      const cancel = clock.wakeAfter(ms, () => unlessFrozen(() => isCancelled || task()));
      return () => {
        isCancelled = true;
        cancel();
      };
    }

    const receive = (onFrame) => transport.receive((from, frame) => unlessFrozen(() => onFrame(from, frame)));
    const member = await this.open({
      ...machine,
      clock: { ...clock, wakeAfter },
      transport: { ...transport, receive },
    });
    member.on('closed', () => undefined);
    this.members.set(id, member);
  }

  async stop(id: string): Promise<void> {
    await this.members.get(id)!.close();
  }

  async freeze(id: string, ms: number): Promise<void> {
    const tasks: (() => void)[] = [];
    this.frozen.set(id, tasks);
    await this.area.sleep(ms);
    this.frozen.delete(id);
    for (const task of tasks) task();
  }

  /** Resolves when the holder next learns of a leader. */
  nextLeader(): Promise<void> {
    return new Promise((resolve) => this.holder.on('leader', ({ leader }) => leader !== null && resolve()));
  }
}

/** Resolves once all members run again. */
export type Fault = (bed: Testbed) => Promise<void>;

export const FAULTS: Record<string, Fault> = {
  async 'the leader is killed'(bed) {
    bed.area.crash(bed.leaderId);
    await bed.area.sleep(OUTAGE_MS);
    await bed.start(bed.leaderId);
  },
  'the leader freezes': (bed) => bed.freeze(bed.leaderId, OUTAGE_MS),
  async 'the leader restarts'(bed) {
    await bed.stop(bed.leaderId);
    await bed.start(bed.leaderId);
  },
  async 'there is no majority'({ area }) {
    area.isLost = (from, to) => MEMBERS.includes(from) && MEMBERS.includes(to);
    await area.sleep(OUTAGE_MS);
    area.isLost = () => false;
  },
};
