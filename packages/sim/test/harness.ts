/** Steps a simulated cluster of services one action at a time. */
import { parseAction, type ServiceSystem, ServiceWorld } from '../src/index.ts';
import { guarded } from '../src/services/sandbox.ts';

export function byHand<S, Op>(system: ServiceSystem<S, Op>) {
  const world = new ServiceWorld(system);
  const settle = () => guarded(() => world.settle());
  return {
    world,
    settle,
    /** Performs actions by name. `boot` starts all nodes. */
    play: (...names: string[]) =>
      guarded(async () => {
        for (const name of names) {
          if (name === 'boot') world.boot();
          else world.perform(parseAction(name));
          await world.settle();
        }
      }),
    /** Returns the name of the matching frame in flight. */
    frame: (isMeant: (bytes: Uint8Array) => boolean): string =>
      world.network.inOrder().find(({ bytes }) => isMeant(bytes))?.id ?? 'n1>n1:00000000',
    /** Performs the action if possible, and returns whether it did. */
    can: (name: string): boolean => world.tryPerform(parseAction(name)),
  };
}
