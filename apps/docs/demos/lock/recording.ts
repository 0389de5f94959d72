/** Runs the lock demo's story to its end at once, for the widgets. */
import { LockCluster, type LockEvent } from './cluster.ts';
import { storyAction } from './story.ts';

export async function recordStory(checksTokens: boolean): Promise<readonly LockEvent[]> {
  const cluster = await LockCluster.start();
  cluster.checksTokens = checksTokens;
  for (;;) {
    await cluster.tick();
    const action = storyAction(cluster.events, cluster.nowMs);
    if (action?.type === 'stop') return cluster.events;
    if (action !== null) await cluster.setPaused(action.id, action.type === 'pause');
  }
}
