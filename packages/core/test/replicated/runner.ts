/** A runner of transactions without a log. */
import { CommandRunner, type RunnerHost } from '../../src/replicated/command-runner.ts';
import { handlersOf } from '../../src/replicated/definition.ts';
import { decodeCallResult } from '../../src/replicated/log-format.ts';
import { encodeValue } from '../../src/values/values.ts';

export const FACTS = { index: 7, now: 1_700_000_000_000, clusterId: 'test' };

export function runnerOf(state: object, types?: object, host?: RunnerHost): CommandRunner {
  const runner = level7RunnerOf(state, types, host);
  runner.hasFullUndo = true;
  return runner;
}

export function level7RunnerOf(state: object, types?: object, host?: RunnerHost): CommandRunner {
  const runner = new CommandRunner(handlersOf({ types, state: {}, commands: { unused: () => 0 } }), 2 ** 24, host);
  runner.state = state;
  runner.isTransactional = true;
  return runner;
}

export const bytesOf = ({ state, format }: CommandRunner): string => encodeValue(state, 'state', true, format).toHex();

/** Returns the result of a command, or throws `CommandFailed`. */
export const call = (runner: CommandRunner, command: (state) => unknown, facts = FACTS) =>
  decodeCallResult('command', runner.execute('command', facts, command), runner.format.types);
