/** The messages that the readers of all three proxies share. */
import type { CommandError } from '../../../shared/exit.ts';
import { showText } from '../../../shared/key.ts';
import type { Fail, WrittenLine } from '../lines.ts';
import type { Unsupported } from './types.ts';

export const secondGroup = (fail: Fail, where: string): CommandError =>
  fail(
    `${where}: a second group of servers begins`,
    'A ring is built from one group. Put each group in a separate file.',
  );

export const foreignLine = (fail: Fail, where: string): CommandError =>
  fail(`${where}: the line has no server of a proxy, unlike other lines`, 'Use the same syntax for all nodes.');

/** Formats a message about a setting: `pool.yml:3: "distribution: modula" does not use a ring`. */
export const about = ({ where, text }: WrittenLine, effect: string): string =>
  `${where}: "${showText(text, 80)}" ${effect}`;

/** A setting with which the proxy places keys in a way that no dialect reproduces. */
export const notReproduced = (setting: WrittenLine, effect: string, hint: string): Unsupported => ({
  message: about(setting, effect),
  hint,
  placesKeys: true,
});

/** A setting with which the proxy ignores keys. */
export const notHashed = (setting: WrittenLine, effect: string, hint: string): Unsupported => ({
  ...notReproduced(setting, effect, hint),
  placesKeys: false,
});
