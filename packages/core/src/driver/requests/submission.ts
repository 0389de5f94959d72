/** Submits requests to a running node: checks their arguments, applies admission control, and queues them. */
import { isUint8Array, outOfRange, wrongType } from '@dsys/codec';
import type { Ref } from '../../protocol/input.ts';
import { optionsOrIndex } from '../../protocol/options-or-index.ts';
import type { Answer } from '../../protocol/output.ts';
import type { ProtocolTypes } from '../../protocol/protocol-types.ts';
import type { Components } from '../components.ts';
import { CALL_OPTION_NAMES } from '../configuration/option-names.ts';
import { BUSY, type Busy, type CallOptions, checkedInput, checkSignal, type InputOptions } from './admission.ts';
import { UNKNOWN } from './outstanding.ts';

const INPUT_OPTION_NAMES = { signal: true, bytes: true, isUrgent: true } as const;

/** Implements `Driver.propose`. An invalid argument throws synchronously. */
export function submitCommand<V extends ProtocolTypes>(
  { admission, limits, loop, outstanding, suspension }: Components<V>,
  command: Uint8Array,
  options: CallOptions | undefined,
): Promise<Answer<V> | Busy> {
  if (!isUint8Array(command)) throw wrongType('command', 'a Uint8Array', command);

  const { commandBytes } = limits;
  if (command.length > commandBytes) throw outOfRange('command', `at most ${commandBytes} bytes`, command.length);

  const { signal } = optionsOrIndex('propose', options, CALL_OPTION_NAMES);
  checkSignal(signal);
  if (signal?.aborted) return Promise.resolve(UNKNOWN);
  if (suspension.isActive) return Promise.resolve(BUSY);
  if (admission.isOverloaded || admission.isLagging) return Promise.resolve(BUSY);

  const { ref, answer } = outstanding.open(command.length, signal);
  // The log keeps the bytes until it is compacted, whereas the caller may reuse its buffer, or share it with other data.
  loop.propose({ ref, bytes: new Uint8Array(command) });
  return answer;
}

/** Implements `Driver.ask`. Unlike a command, such a request is admitted while the state machine lags. */
export async function submitRequest<V extends ProtocolTypes>(
  { admission, loop, outstanding, suspension }: Components<V>,
  make: (ref: Ref) => V['input'],
  options: InputOptions | undefined,
): Promise<Answer<V> | Busy> {
  if (typeof make !== 'function') throw wrongType('make', 'a function', make);

  const { signal, bytes = 0, isUrgent = false } = optionsOrIndex('ask', options, INPUT_OPTION_NAMES);
  checkSignal(signal);
  if (!Number.isSafeInteger(bytes) || bytes < 0) throw outOfRange('bytes', '0 or more', bytes);
  if (signal?.aborted) return UNKNOWN;
  if (suspension.isActive) return BUSY;
  if (admission.isOverloaded && !isUrgent) return BUSY;

  const { ref, answer } = outstanding.open(bytes, signal);
  try {
    loop.ask(ref, checkedInput('the result of make', make(ref)));
  } catch (error) {
    outstanding.answer(ref, UNKNOWN);
    throw error;
  }

  return await answer;
}
