/**
 * The `strict` option of `testCluster`. In addition to the checks of the other protocols, it runs each command on copies
 * of the state, in two time zones and locales. The state and the result must have the same bytes, because checkpoints cover both.
 */
import type { CommandContext } from '@dsys/core/service';
import {
  areEqualBytes,
  CommandRunner,
  decodeValue,
  encodeValue,
  type Handler,
  type Handlers,
  mapFunctions,
  repeatCommand,
  StrictChecks,
} from '@dsys/core/service/internal';
import { SERVICE_VERSION } from '../codec/limits.ts';
import { withOtherLocale } from './other-locale.ts';
import { signedFormOf } from './replicated/signed-results.ts';

/** The fields of `this` that only Raft and Multi-Paxos set. */
const EMPTY_FIELDS = ['clockEpoch', 'release'] as const;

interface Invocation {
  readonly handler: Handler;
  readonly context: CommandContext;
  readonly state: unknown;
  readonly args: readonly unknown[];
}

export class PbftStrictChecks extends StrictChecks {
  /** Returns the same definition with checked functions. */
  checkedInTwoLocales(handlers: Handlers): Handlers {
    const checked = this.checked(handlers);

    const wrap = (kind: 'commands' | 'queries') =>
      mapFunctions(checked[kind], (checkedHandler, name, _, signature) => {
        const subject = `the ${kind === 'commands' ? 'command' : 'query'} "${name}"`;
        const handler = handlers[kind].get(name)![0]!.get(signature)!;

        const check = (invocation: Invocation): void => {
          const inOwnLocale = runOnCopy(handlers, invocation);
          if (inOwnLocale.emptyField !== null) {
            this.fail(
              `${subject} read this.${inOwnLocale.emptyField}, which is undefined on PBFT. Pass the value as an argument.`,
            );
          }

          if (kind === 'queries') return;

          const { value: inOtherLocale, used } = withOtherLocale(() => runOnCopy(handlers, invocation));
          const part = (['state', 'result'] as const).find(
            (each) => !areEqualBytes(inOwnLocale[each], inOtherLocale[each]),
          );

          // The shared checks explain a command that differs for another reason.
          if (part === undefined || used === null) return;

          this.fail(
            `the ${part} of ${subject} depends on ${used}, so it can differ between members and halt the service. Use the UTC methods of Date, and format values in the client.`,
          );
        };

        return function (state, ...args) {
          check({ handler, context: this!, state, args });
          return checkedHandler.call(this, state, ...args);
        };
      });

    return { ...checked, commands: wrap('commands'), queries: wrap('queries') };
  }
}

/** Returns the bytes that a call would add to a checkpoint, and an empty field that it has read. */
function runOnCopy(handlers: Handlers, { handler, context, state, args }: Invocation) {
  const runner = new CommandRunner(handlers, Number.POSITIVE_INFINITY);
  const copyOf = <T>(value: T): T => decodeValue(encodeValue(value, 'state', true, runner.format), runner.format) as T;
  const [stateCopy, argsCopy] = [copyOf(state), copyOf(args)];
  // The call has not drawn a random number yet, so this copy starts its own generator from the same seed.
  const contextCopy: CommandContext = Object.assign(Object.create(Object.getPrototypeOf(context)), context);
  let emptyField = null as string | null;
  for (const field of EMPTY_FIELDS) Object.defineProperty(contextCopy, field, { get: () => void (emptyField = field) });
  const result = repeatCommand(() => runner.resultOf(() => handler.call(contextCopy, stateCopy, ...argsCopy), false));
  return { result: signedFormOf(result, SERVICE_VERSION), state: runner.resultOf(() => stateCopy, false), emptyField };
}
