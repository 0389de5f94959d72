/** Checks that the lab's verdicts do not depend on lucky seeds. It tries ten other sets at a `DSYS_SCALE` of 1. */
import { expect, test } from 'vitest';
import { compile } from '../course/lab/checker/compile.ts';
import { Meter } from '../course/lab/checker/meter.ts';
import { SCOPE_NAMES } from '../course/lab/checker/scope.ts';
import { search } from '../course/lab/checker/search.ts';
import { STAGES } from '../course/lab/model.ts';
import { ADVISED, CORRECT, MISTAKES } from './lab/solutions.ts';

const SCALE = Number(process.env.DSYS_SCALE ?? 1);
const SEED_SETS = Array.from({ length: Math.ceil(Math.min(10 * SCALE, 9 + SCALE)) }, (_, i) => i + 1);

/** Returns the first violation. `checkStage({ code, stage }, { seedSet })` returns its counterexample. */
function violationOf(code, stage, seedSet) {
  const meter = new Meter(() => {});
  const subject = { program: compile(code, SCOPE_NAMES), spend: (cost) => meter.spend(cost) };
  return search(subject, stage, seedSet, meter, 1).failures[0]?.violation;
}

test('other seeds find the mistakes in at least 95 % of the attempts', () => {
  const missed = MISTAKES.flatMap(({ title, code, stage }) =>
    SEED_SETS.filter((seedSet) => violationOf(code, stage, seedSet) === undefined).map(
      (set) => `${title}, seed set ${set}`,
    ),
  );
  const attempts = MISTAKES.length * SEED_SETS.length;
  console.log(`Found in ${attempts - missed.length} of ${attempts} attempts. Missed:`, missed);
  expect(missed.length / attempts).toBeLessThanOrEqual(0.05);
});

const cases = [...CORRECT, ...ADVISED].flatMap(({ title, code }) => STAGES.map((stage) => ({ title, code, stage })));

test.each(cases)('$title passes stage $stage with other seeds', ({ code, stage }) => {
  for (const seedSet of SEED_SETS) expect(violationOf(code, stage, seedSet), `seed set ${seedSet}`).toBeUndefined();
});
