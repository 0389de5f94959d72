/** Locks, a periodic job and `distribute` on every member of a store, as seen by the work that they run. */
import type { KvMember } from '@dsys/kv';
import { distribute } from '@dsys/kv/distribute';
import type { Figures, Probes } from '@dsys/scenario-kit/recovery';
import type { ServiceClock, ServiceEnv } from '@dsys/sim';

const ITEMS = Array.from({ length: 9 }, (_, i) => `item ${i}`);
/** A lease outlasts a normal failover, but not one that takes twice as long. */
const ttlSeconds = 4;
const PERIOD_MS = 1_000;
const ignore = (): void => undefined;

export class Recipes {
  private readonly instances = new Map<string, { kv: KvMember; group: Awaited<ReturnType<typeof distribute>> }>();
  /** The locks and items that are held now. */
  private readonly held = new Set<{ readonly id: string; readonly name: string }>();
  /** The member that ran each tick of the job. */
  private readonly ticks: string[] = [];

  async start(kv: KvMember, env: ServiceEnv): Promise<void> {
    const { id } = env;
    env.signal.addEventListener('abort', () => {
      for (const each of this.held) if (each.id === id) this.held.delete(each);
    });

    void this.keepLock(kv, env);
    kv.every('job', PERIOD_MS, () => void this.ticks.push(id), { ttlSeconds, onError: ignore });

    const options = { id, items: ITEMS, ttlSeconds, onError: ignore };
    const group = await distribute(kv, 'items', options, ({ item, signal }) => this.hold(env, item, signal));
    this.instances.set(id, { kv, group });
  }

  status(): string[] {
    return Array.from(this.instances, ([id, { group }]) => {
      const names = [...this.held].filter((each) => each.id === id).map(({ name }) => name);
      return `${id} holds ${names.sort().join(', ')}, and reports ${JSON.stringify(group.status())}`;
    });
  }

  /**
   * Waits until the job is halfway between two ticks. During a tick, every member holds or awaits the job's lock, so a
   * crash then delays the job until that member's lease expires. `lockTakeoverMs` measures such a delay.
   */
  async beforeLoss(probes: Probes, clock: ServiceClock): Promise<void> {
    const tickCount = this.ticks.length;
    await probes.untilMs(() => this.ticks.length > tickCount, PERIOD_MS);
    await clock.sleep(PERIOD_MS / 2);
  }

  /** Measures how soon the survivors take over, and lists what they lose of their own meanwhile. */
  async afterLoss(lost: string, probes: Probes): Promise<Figures> {
    const ofSurvivors = () => [...this.held].filter(({ id }) => id !== lost);
    const before = ofSurvivors();
    const tickCount = this.ticks.length;
    const [survivor, { kv }] = [...this.instances].find(([id]) => id !== lost)!;

    const [lockTakeoverMs, jobTakeoverMs, itemTakeoverMs] = await Promise.all([
      probes.slowestMs([survivor], () => kv.withLock(`lock of ${lost}`, ignore)),
      probes.untilMs(() => this.ticks.slice(tickCount).some((id) => id !== lost)),
      probes.untilMs(() => ITEMS.every((item) => ofSurvivors().some(({ name }) => name === item))),
    ]);

    // A new placement may move items between the survivors, so only their locks must stay.
    const lostLocks = before.filter((each) => each.name === 'its lock' && !this.held.has(each)).length;
    return { lockTakeoverMs, jobTakeoverMs, itemTakeoverMs, lostLocks };
  }

  private async keepLock(kv: KvMember, env: ServiceEnv): Promise<void> {
    for (; ; await env.clock.sleep(500)) {
      const work = ({ signal }) => this.hold(env, 'its lock', signal);
      await kv.withLock(`lock of ${env.id}`, work, { ttlSeconds }).catch(ignore);
    }
  }

  private async hold(env: ServiceEnv, name: string, signal: AbortSignal): Promise<void> {
    if (signal.aborted) return;
    const holding = { id: env.id, name };
    this.held.add(holding);
    await new Promise((resolve) => signal.addEventListener('abort', resolve));
    this.held.delete(holding);
  }
}
