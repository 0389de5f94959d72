/** Turns the `log` option of a member or client into one kind of callback. */
import { wrongType } from '@dsys/codec';
import { bindContext } from '../requests/async-context.ts';
import { callSafely, type Log, type LogLevel } from './hooks.ts';

/** A pino or winston logger, or `console`. */
export type Logger = Readonly<Record<LogLevel, (...args: never[]) => unknown>>;

const LEVELS: readonly LogLevel[] = ['debug', 'info', 'warn', 'error'];

/** Fields that pino or winston write themselves. Ours get the prefix `dsys.`, so that neither replaces the other. */
const RESERVED_FIELD = /^(?:level|message|msg|name|time|pid|hostname)$/;

/** Validates the option. If the user's logger throws, the error is rethrown in a separate microtask. */
export function logOf(given: Log | Logger = logToConsole): Log {
  const log = bindContext(typeof given === 'function' ? given : adapt(given));
  return (level, message, fields) => callSafely(() => log(level, message, fields));
}

/** Adds the field `cluster` to every line, because one process can run members and clients of several clusters. */
export const withClusterName =
  (log: Log, cluster: string): Log =>
  (level, message, fields) =>
    log(level, message, { ...fields, cluster });

/**
 * pino takes the fields first: `logger.info([mergingObject], [message])` in its `docs/api.md`. winston takes the message
 * first: `LeveledLogMethod` in its `index.d.ts`. Only winston and `console` have a `log` method.
 */
function adapt(given: Logger): Log {
  if (LEVELS.some((level) => typeof given?.[level] !== 'function')) {
    throw wrongType('log', `a function, or a logger with the methods ${LEVELS.join(', ')}`, given);
  }

  const logger = given as Record<LogLevel, (...args: unknown[]) => unknown>;
  return (level, message, fields) => {
    const renamed = Object.fromEntries(
      Object.entries(fields).map(([name, value]) => [name.replace(RESERVED_FIELD, 'dsys.$&'), value]),
    );
    // With a format token such as `%s` in the message, winston and `console` would take the fields for its argument.
    if ('log' in given) {
      logger[level](withoutControls(message).replace(/%(?=[scdjifoO%])/g, '% '), renamed);
    } else {
      logger[level](renamed, message);
    }
  };
}

const logToConsole: Log = (level, message, fields) => {
  if (level !== 'warn' && level !== 'error') return;
  // biome-ignore lint/suspicious/noConsole: This is the default log.
  console.error(withoutControls(`dsys ${level}: ${message} ${JSON.stringify(fields)}`));
};

/** Messages quote remote nodes, which must not be able to forge a line or to control the terminal. */
const withoutControls = (text: string): string =>
  text.replace(/[\p{Cc}\p{Zl}\p{Zp}]/gu, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`);
