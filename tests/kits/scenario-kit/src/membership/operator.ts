/** The steps of the simulated operator. It knows only what it has asked for, and what the nodes' public API reports. */
import { between, pick, type Random } from '@dsys/core';
import type { ServiceClock, ServiceRun } from '@dsys/sim';
import { INITIAL_VOTERS, type Machines, POOL, type Process } from './machines.ts';

export type Fault = 'crash' | 'partition' | 'full disk';

const POLL_MS = 100;
const PROBE_TIMEOUT_MS = 1_000;
/** A change that fails takes 20 election timeouts. */
const CHANGE_TIMEOUT_MS = 15_000;
/** Time for a warning to appear and its remedy to work, twice. */
const RECOVERY_MS = 30_000;

export const REMEDY_FOLLOWED = 'the operator restarts a node with the current addresses';

export class Operator {
  readonly random: Random;
  /** The voters after the latest change that has succeeded. */
  voters: readonly string[] = INITIAL_VOTERS;
  /** What the operator is waiting for. */
  step = '';
  /** Records that a coverage assertion is met. */
  covered: (name: string) => void = () => undefined;
  private readonly run: ServiceRun<Process>;
  private readonly machines: Machines;
  /** The machines that the operator neither calls nor probes, with the actions that repair them. */
  private readonly impaired = new Map<string, readonly string[]>();
  /** The machines that are not voters, starting with the one that has been unused for longest. */
  private readonly spares = POOL.filter((id) => !INITIAL_VOTERS.includes(id));
  private lastIncarnation = 1;
  private waiters: (() => void)[] = [];

  constructor(run: ServiceRun<Process>, machines: Machines) {
    this.run = run;
    this.machines = machines;
    this.random = run.random;
  }

  /** Takes the operator's time from this clock, until its process ends. */
  useClock(clock: ServiceClock): void {
    clock.setTimer(POLL_MS, () => {
      this.useClock(clock);
      for (const resolve of this.waiters.splice(0)) resolve();
    });
  }

  async sleep(minMs: number, maxMs: number): Promise<void> {
    const endMs = this.nowMs() + between(this.random, minMs, maxMs);
    while (this.nowMs() < endMs) await this.nextPoll();
  }

  async endFaults(): Promise<void> {
    this.run.endFaults();
    await this.nextPoll();
  }

  healthy(): string[] {
    return this.voters.filter((id) => !this.impaired.has(id));
  }

  /** Causes a fault that lasts until `repair`. */
  impair(id: string, fault: Fault): void {
    const links = POOL.filter((other) => other !== id).flatMap((other) => [`${id}>${other}`, `${other}>${id}`]);
    const [causes, repairs] = {
      crash: [[`crash ${id} 0`], [`restart ${id}`]],
      partition: [links.map((link) => `cut ${link}`), links.map((link) => `heal ${link}`)],
      'full disk': [[`full ${id}`], [`roomy ${id}`]],
    }[fault];

    for (const action of causes!) this.run.inject(action);
    this.impaired.set(id, repairs!);
  }

  repair(id: string): void {
    for (const action of this.impaired.get(id)!) this.run.inject(action);
    this.impaired.delete(id);
  }

  /** Starts a new node on a spare machine, and returns its ID. */
  async startSpare(): Promise<string> {
    const id = this.spares[0]!;
    await this.join(id, ++this.lastIncarnation);
    return id;
  }

  /** Starts a removed node again, on an empty disk but with the same incarnation. */
  rejoin(id: string): Promise<void> {
    return this.join(id, this.machines.voter(id).incarnation);
  }

  /** Stops a removed node permanently. */
  retire(id: string): void {
    this.machines.deployments.delete(id);
    this.run.inject(`crash ${id} 0`);
  }

  /** Requests these voters until the result is definite. Returns whether the change has succeeded. */
  async tryChange(target: readonly string[]): Promise<boolean> {
    const voters = target.map((id) => this.machines.voter(id));
    const involved = [...new Set([...this.voters, ...target])];
    for (; ; await this.nextPoll()) {
      this.followRemedies(involved);
      const id = pick(this.random, this.available(involved));
      const result = await this.machines.call(id, CHANGE_TIMEOUT_MS, (member, call) =>
        member.changeVoters(voters, call),
      );
      this.step = `the voters to change from ${this.voters} to ${target}; ${id} returned ${JSON.stringify(result)}`;
      if (result?.outcome === 'not-caught-up') return false;
      if (result?.outcome === 'changed') break;
    }

    this.spares.push(...this.voters.filter((id) => !target.includes(id)));
    this.voters = target;
    return true;
  }

  /** Requests these voters until the change succeeds. */
  async change(target: readonly string[]): Promise<void> {
    while (!(await this.tryChange(target))) await this.nextPoll();
  }

  /** Moves leadership to this voter, if the protocol has a leader. */
  async transferLeadership(to: string): Promise<void> {
    this.step = `${to} to become the leader`;
    for (; ; await this.nextPoll()) {
      const from = pick(this.random, this.healthy());
      const isDone = await this.machines.call(
        from,
        CHANGE_TIMEOUT_MS,
        async (member, call) => member.transferLeadership?.(to, call) ?? true,
      );
      if (isDone) return;
    }
  }

  /** Requires the healthy voters to serve requests within this time, without the operator's help. */
  expectService(situation: string, withinMs: number): Promise<void> {
    return this.awaitService(situation, withinMs, () => undefined);
  }

  /** Requires the healthy voters to serve requests, if the operator follows the remedies that their health names. */
  expectRecovery(situation: string): Promise<void> {
    return this.awaitService(situation, RECOVERY_MS, () => this.followRemedies(this.voters));
  }

  /** Waits until every healthy voter has served a read, and one of them a write. */
  private async awaitService(situation: string, withinMs: number, help: () => void): Promise<void> {
    const { machines } = this;
    const ids = this.healthy();
    const endMs = this.nowMs() + withinMs;
    const hasRead = new Set<string>();
    let hasWritten = false;
    this.step = `service ${situation}`;

    const probe = async (id: string): Promise<void> => {
      if (!hasRead.has(id)) {
        const read = await machines.call(id, PROBE_TIMEOUT_MS, (member, call) => member.get('probe', call));
        if (read?.type !== 'ok') return;
        if (this.hasStalePeers(id)) throw new Error(`${id} serves reads ${situation}, but reports stale-peers.`);
        hasRead.add(id);
      }
      if (hasWritten) return;
      const write = await machines.call(id, PROBE_TIMEOUT_MS, (member, call) => member.put('probe', id, call));
      hasWritten ||= write?.type === 'ok';
    };

    do {
      await this.nextPoll();
      help();
      await Promise.all(ids.map(probe));
      if (hasWritten && hasRead.size === ids.length) return;
    } while (this.nowMs() < endMs);

    const stuck = ids.filter((id) => !hasRead.has(id));
    const symptom = stuck.length > 0 ? `No read succeeds on ${stuck}` : 'No write succeeds';
    const health = ids.map((id) => `${id} reports [${this.healthCodes(id)}]`).join(', ');
    throw new Error(`${symptom} within ${withinMs} ms ${situation}. The voters are ${this.voters}, and ${health}.`);
  }

  private followRemedies(members: readonly string[]): void {
    const { deployments } = this.machines;
    for (const id of this.available(members).filter((each) => this.hasStalePeers(each))) {
      deployments.set(id, { ...deployments.get(id)!, peers: members });
      this.machines.reboot(id);
      this.covered(REMEDY_FOLLOWED);
    }
  }

  private async join(id: string, incarnation: number): Promise<void> {
    this.spares.splice(this.spares.indexOf(id), 1);
    this.impaired.delete(id);
    this.machines.deployments.set(id, { firstStart: 'join', incarnation, peers: this.voters });
    this.machines.reboot(id, 'wipe');
    await this.nextPoll();
  }

  private available(ids: readonly string[]): string[] {
    return ids.filter((id) => !this.impaired.has(id));
  }

  private hasStalePeers(id: string): boolean {
    return this.healthCodes(id).includes('stale-peers');
  }

  private healthCodes(id: string): string[] {
    const { reasons = [], warnings = [] } = this.machines.member(id)?.node.health() ?? {};
    return [...reasons, ...warnings].map(({ code }) => code);
  }

  private nowMs(): number {
    return this.run.nowUs() / 1000;
  }

  private nextPoll(): Promise<void> {
    return new Promise((resolve) => this.waiters.push(resolve));
  }
}
