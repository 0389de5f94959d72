/** Runs the lock cluster in a page: real time drives its virtual time, and each change is published as a snapshot. */
import { onBeforeUnmount, ref, shallowRef } from 'vue';
import { LockCluster, type LockEvent, type StoreView, TICK_MS } from './cluster.ts';
import { IDS, type Id } from './processes.ts';
import { storyAction } from './story.ts';

interface Snapshot {
  readonly nowMs: number;
  readonly events: readonly LockEvent[];
  readonly paused: readonly Id[];
  readonly store: StoreView;
  readonly highestToken: number;
}

export function useLock() {
  const snapshot = shallowRef<Snapshot>({ nowMs: 0, events: [], paused: [], store: 'free', highestToken: 0 });
  const isPlaying = ref(false);
  const speed = ref(1);
  const checksTokens = ref(true);
  const failure = ref('');
  let cluster: LockCluster;
  /** The story runs until it ends or the user pauses or resumes a process. */
  let isGuided = true;
  let timer: ReturnType<typeof setInterval> | undefined;
  let queue = Promise.resolve();

  /** Changes are asynchronous, so they run one after the other. */
  function change(work: () => Promise<void>): void {
    queue = queue
      .then(work)
      .then(() => {
        const { nowMs, events, store, highestToken } = cluster;
        const paused = IDS.filter((id) => cluster.isPaused(id));
        snapshot.value = { nowMs, events: [...events], paused, store, highestToken };
      })
      .catch((error: unknown) => {
        stop();
        failure.value = error instanceof Error ? error.message : String(error);
      });
  }

  async function tick(): Promise<void> {
    cluster.checksTokens = checksTokens.value;
    await cluster.tick();
    const action = isGuided ? storyAction(cluster.events, cluster.nowMs) : null;
    if (action === null) return;
    if (action.type !== 'stop') return cluster.setPaused(action.id, action.type === 'pause');
    isGuided = false;
    stop();
  }

  function stop(): void {
    clearInterval(timer);
    isPlaying.value = false;
  }

  function play(): void {
    let dueTicks = 0;
    isPlaying.value = true;
    timer = setInterval(() => {
      for (dueTicks += speed.value; dueTicks >= 1; dueTicks--)
        change(async () => {
          if (isPlaying.value) await tick();
        });
    }, TICK_MS);
  }

  /** The old cluster needs no closing: it has only virtual timers, which no longer advance. */
  function restart(): void {
    stop();
    change(async () => {
      cluster = await LockCluster.start();
      isGuided = true;
      failure.value = '';
    });
  }

  restart();
  onBeforeUnmount(stop);
  return {
    snapshot,
    isPlaying,
    speed,
    checksTokens,
    failure,
    restart,
    toggle: (): void => (isPlaying.value ? stop() : play()),
    forward(): void {
      stop();
      for (let ms = 0; ms < 1_000; ms += TICK_MS) change(tick);
    },
    togglePaused(id: Id): void {
      change(() => {
        isGuided = false;
        cluster.checksTokens = checksTokens.value;
        return cluster.setPaused(id, !cluster.isPaused(id));
      });
    },
  };
}
