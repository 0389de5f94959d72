import { outOfRange } from '@dsys/codec';
import type { UncheckedDefinition } from '../../replicated/definition.ts';

/**
 * Refuses a definition that omits the alarm of its `previous`, because its timers would stop in silence. Call it for the
 * definition that a member runs. `defineService` cannot, since its result may be the `previous` of a later release.
 */
export function checkKeepsAlarm(definition: UncheckedDefinition): void {
  const previous = definition.previous as UncheckedDefinition | undefined;
  if (previous?.alarm === undefined || Object.hasOwn(definition, 'alarm')) return;

  const expected =
    'listed, because previous has an alarm (write alarm: previous.alarm to keep it, or alarm: undefined to end it)';
  throw outOfRange('alarm', expected, undefined);
}
