import type { Log } from '../../driver/telemetry/hooks.ts';
import { logOf } from '../../driver/telemetry/logger.ts';
import { FIELD_MISSING } from '../../replicated/releases/new-fields.ts';
import { RETURNED_STATE } from '../../replicated/returned-state.ts';
import { ALARM_BACKLOG, ALARM_FAILING } from '../alarm/alarm.ts';
import { LARGE_INSTANCE, LARGE_SCAN } from '../diagnostics/large-scans.ts';
import { PROGRAMMING_ERROR } from '../diagnostics/programming-errors.ts';

const MISTAKES: readonly unknown[] = [
  RETURNED_STATE,
  FIELD_MISSING,
  PROGRAMMING_ERROR,
  LARGE_SCAN,
  LARGE_INSTANCE,
  ALARM_FAILING,
  ALARM_BACKLOG,
];

/** Returns the default log of a test cluster. It prints each mistake in the application's code once, and nothing else. */
export function mistakeLog(): Log {
  const print = logOf();
  const printed = new Set<string>();
  return (level, message, fields) => {
    if (!MISTAKES.includes(fields.code) || printed.has(message)) return;
    printed.add(message);
    print(level, message, fields);
  };
}
