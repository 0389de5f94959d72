/** Test helpers for the ping counter example. */
import { PING_DEFAULTS, type PingWords } from '../../../examples/advanced/ping-counter/protocol.ts';
import { forgetful, hasty, pingSystem } from '../../../examples/advanced/ping-counter/system.ts';
import { parseAction, World, type WorldOptions } from '../src/index.ts';

/** A version with fixed timeouts, for scripted tests. */
const STEADY = { ...PING_DEFAULTS, spreadMs: 0 };

export const pings = pingSystem(STEADY);
export const randomPings = pingSystem();
export const hastyPings = pingSystem(PING_DEFAULTS, hasty);
export const forgetfulPings = pingSystem(PING_DEFAULTS, forgetful);

export type PingWorld = World<PingWords, unknown>;

/** Returns a booted cluster. */
export const world = (options: WorldOptions = {}, system = pings): PingWorld => new World(system, options).boot();

/** Performs actions by name. `say n1>n2` delivers the first frame on that link. */
export function play<W extends Pick<PingWorld, 'network' | 'perform'>>(on: W, ...names: string[]): W {
  for (const name of names) {
    const link = name.startsWith('say ') ? name.slice(4) : null;
    const frame = on.network.inOrder().find(({ id }) => id.startsWith(`${link}:`));
    on.perform(parseAction(link === null ? name : `deliver ${frame?.id ?? `${link}:00000000`}`));
  }
  return on;
}

/** Elects n1 with the vote of n2. */
export const ELECT_N1 = ['timeout n1', 'flushed n1', 'say n1>n2', 'flushed n2', 'say n2>n1'];
