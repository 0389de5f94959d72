import type { Monitor } from '@dsys/sim';
import type { RaftTypes } from '../src/index.ts';

/** Only a workload with sessions can meet this coverage assertion. `readers` has none. */
export const ANSWERED_TWICE = 'a command of a session is answered twice';

/** A command in a session has one result, however often it is retried (thesis §6.3). */
export const oneResult: Monitor<RaftTypes, Readonly<Record<string, readonly [key: string, value: string]>>> = {
  name: 'a command of a session has one result',
  init: {},
  sometimes: [ANSWERED_TWICE],
  only: ['heard'],
  observe(results, event, report) {
    if (event.type !== 'heard' || event.event.f !== 'add' || event.event.type !== 'ok') return results;
    const key = String(event.event.key);
    const session = key.slice(0, key.indexOf('.'));
    const value = event.event.value as string;
    const known = results[session];
    if (known === undefined || known[0] !== key) return { ...results, [session]: [key, value] };
    report.sometimes(ANSWERED_TWICE);
    if (known[1] !== value) report.broken(`Command ${key} was answered ${known[1]}, and then ${value}.`);
    return results;
  },
};
