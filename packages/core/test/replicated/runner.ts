/** A runner of transactions without a log. */
import { CommandRunner, type RunnerHost } from '../../src/replicated/command-runner.ts';
import { handlersOf } from '../../src/replicated/definition.ts';
import { decodeCallResult } from '../../src/replicated/log-format.ts';
import { fullFormat } from '../../src/values/value-format.ts';
import { encodeValue } from '../../src/values/values.ts';

export const FACTS = { index: 7, now: 1_700_000_000_000, clusterId: 'test' };

export const runnerOf = (state: object, types?: object, host?: RunnerHost) => runnerAt(8, state, types, host);

export const level7RunnerOf = (state: object, types?: object, host?: RunnerHost) => runnerAt(7, state, types, host);

function runnerAt(level: number, state: object, types?: object, host?: RunnerHost): CommandRunner {
  const runner = new CommandRunner(handlersOf({ types, state: {}, commands: { unused: () => 0 } }), 2 ** 24, host);
  runner.state = state;
  runner.useLevel(level);
  runner.format = fullFormat(runner.format.types); // A test that needs a format without Temporal values sets it.
  return runner;
}

export const bytesOf = ({ state, format }: CommandRunner): string => encodeValue(state, 'state', true, format).toHex();

/** Returns the result of a command, or throws `CommandFailed`. */
export const call = (runner: CommandRunner, command: (state) => unknown, facts = FACTS) =>
  decodeCallResult('command', runner.execute('command', facts, command), runner.format.types);
