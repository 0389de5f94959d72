/** The ping counter to be run by hand: chance is taken out of its timeouts. And the two ways to get it wrong. */
import { PING_DEFAULTS, type PingWords } from '@dsys/examples/advanced/ping-counter/protocol.js';
import { forgetful, hasty, pingSystem } from '@dsys/examples/advanced/ping-counter/system.js';
import type { System } from '@dsys/sim';

const options = { ...PING_DEFAULTS, spreadMs: 0 };

export const pings: System<PingWords> = pingSystem(options);
export const hastyPings: System<PingWords> = pingSystem(options, hasty);
export const forgetfulPings: System<PingWords> = pingSystem(options, forgetful);
