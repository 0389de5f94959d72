import { expect, test } from 'vitest';
import { pbftHandlersOf } from '../../src/service/replicated/definition.ts';
import { Executor } from '../../src/service/replicated/executor.ts';
import { encodeOperation } from '../../src/service/replicated/operation.ts';
import type { PbftFunctions } from '../../src/service/replicated/types.ts';
import { PbftStrictChecks } from '../../src/service/strict-checks.ts';

function violationOf(run: PbftFunctions<unknown[]>[string], kind: 'commands' | 'queries' = 'commands') {
  const checks = new PbftStrictChecks();
  const handlers = checks.checkedInTwoLocales(pbftHandlersOf({ state: [], commands: { other() {} }, [kind]: { run } }));
  const executor = new Executor({ handlers, accept: () => true, clusterName: 'test' });
  executor.execute({ index: 1, client: 'alice', timestamp: 1, bytes: encodeOperation(kind, 'run', []) });
  return checks.violation?.message ?? null;
}

const localTime = () => new Date(0).toLocaleString();
const localError = () => {
  throw new Error(localTime());
};

test('a command whose result or state depends on the time zone or locale is reported', () => {
  const before = localTime();
  expect(violationOf(localTime)).toContain(`the result of the command "run" depends on Date's toLocaleString()`);
  expect(violationOf(() => new Intl.NumberFormat().format(1e6))).toContain("Intl.NumberFormat's format()");
  expect(violationOf((state) => state.push(new Date(0).getHours()))).toMatch(/the state of .* getHours/);
  expect(localTime()).toBe(before);
});

test('a command may log a local time, and use UTC and its context', () => {
  const violation = violationOf(function (state) {
    localTime();
    state.push(this.random());
    return [new Date(0).toISOString(), this.caller, this.random()];
  });
  expect(violation).toBeNull();
});

test('queries and error texts may depend on the locale', () => {
  expect([violationOf(localTime, 'queries'), violationOf(localError)]).toEqual([null, null]);
});

test.each(['clockEpoch', 'release'] as const)('reading this.%s is reported', (field) => {
  for (const kind of ['commands', 'queries'] as const)
    expect(
      violationOf(function () {
        return this[field] ?? 0;
      }, kind),
    ).toContain(`read this.${field}`);
});
