/** Generates the source code of a regression test from a failing run. */
import { type OptionNames, resolveOptions, wrongType } from '@dsys/codec';
import { checkHas, checkObject } from '../checked.ts';
import { describeInvariant, JUDGED, STALLED } from '../checking/violation.ts';
import type { Run } from '../runs/run.ts';
import { knownOptions, SIMULATE_OPTION_NAMES, type SimulateOptions } from '../simulate-options.ts';
import { BATCH_OPTION_NAMES, type SimulateSeedsOptions } from './simulate-seeds.ts';

/** Options of {@link toTestSource}. */
export interface TestSourceOptions {
  /** Module specifier from which the test imports the system, such as `./system.js`. */
  readonly from: string;
  /**
   * Name under which that module exports the system.
   *
   * @defaultValue `'system'`
   */
  readonly system?: string;
  /**
   * Name under which that module exports the history checker. The test imports it only if the checker rejected the run.
   *
   * @defaultValue `'judge'`
   */
  readonly judge?: string;
  /**
   * Whether the system is a {@link ServiceSystem}.
   *
   * @defaultValue `false`
   */
  readonly isService?: boolean;
  /**
   * Options with which the run was simulated. With them, a service's test simulates the run's seed and the next four
   * instead of replaying its actions, so it keeps working when the service or its libraries change. A stall of the
   * liveness mode needs them for any system, because a replay does not check progress.
   *
   * @defaultValue none
   */
  readonly simulation?: Partial<SimulateOptions> | undefined;
}

const OPTION_NAMES: OptionNames<TestSourceOptions> = {
  from: true,
  system: true,
  judge: true,
  isService: true,
  simulation: true,
};

/** After an edit, the failing seed produces another run, which may miss the bug. */
const SEEDS_PER_TEST = 5;
/** A few seeds can take longer than Vitest's default timeout. */
const SIMULATION_TIMEOUT_MS = 600_000;
const OUTDATED = 'The recording no longer applies: none of its client calls ran. Simulate again to generate a new test';

/** The expressions by which a test refers to the system and, if it needs one, to the history checker. */
interface Subject {
  readonly system: string;
  readonly judge: string | null;
  readonly isService: boolean;
}

/** The parts in which a replaying test and a simulating test differ. */
interface TestBody {
  /** The function to import from `@dsys/sim`. */
  readonly runner: string;
  readonly lines: readonly string[];
  readonly timeoutMs?: number;
}

/**
 * Returns the source code of a Vitest regression test, which fails as long as the system violates an invariant.
 *
 * For a service, pass `simulation`: a recording depends on the bytes and timers of one version of the code. Without
 * that option, the test replays the recording, and also fails if none of the recorded client calls runs.
 *
 * @example
 * ```ts
 * import { type Run, toTestSource } from '@dsys/sim';
 *
 * declare const run: Run;
 * console.log(toTestSource(run, { from: './counter.js', system: 'counter' }));
 * console.log(toTestSource(run, { from: './tickets.js', isService: true, simulation: { operations: 50 } }));
 * ```
 */
export function toTestSource(run: Run, options: TestSourceOptions): string {
  checkHas('run', run, 'actions');
  const { seed, violation } = run;
  const given = resolveOptions('toTestSource', options, OPTION_NAMES);
  const { from, system = 'system', judge = 'judge', isService = false, simulation } = given;
  if (simulation !== undefined) {
    checkObject('simulation', simulation);
    // The options of a batch are accepted too. The test keeps those that apply to one seed.
    knownOptions<Partial<SimulateOptions> & SimulateSeedsOptions>('simulation', simulation, {
      ...SIMULATE_OPTION_NAMES,
      ...BATCH_OPTION_NAMES,
    });
  }

  const subject = { system, judge: violation?.invariant === JUDGED ? judge : null, isService };
  const isStall = violation?.invariant === STALLED;
  if (isStall && simulation === undefined) {
    throw wrongType('simulation', 'the options of the run, because a replay cannot detect a stall', simulation);
  }

  const simulates = (isService || isStall) && simulation !== undefined && seed !== null;
  const { runner, lines, timeoutMs } = simulates
    ? simulatingBody(subject, seed, simulation)
    : replayingBody(subject, run);

  const invariant = violation ? describeInvariant(violation.invariant) : 'no invariant is violated';
  const title = seed === null ? invariant : `seed ${seed}: ${invariant}`;
  const imported = new Set([system, subject.judge ?? system].map(exportNameOf));

  return `import { ${runner} } from '@dsys/sim';
import { expect, test } from 'vitest';
import { ${[...imported].join(', ')} } from ${quoted(from)};

test(${quoted(title)}, ${isService ? 'async ' : ''}() => {
${indented(lines).join('\n')}
}${timeoutMs === undefined ? '' : `, ${timeoutMs}`});
`;
}

function simulatingBody(
  { system, judge, isService }: Subject,
  seed: number,
  simulation: Partial<SimulateOptions>,
): TestBody {
  const runner = isService ? 'simulateService' : 'simulate';
  const fields = Object.entries(simulation)
    .filter(([name, value]) => Object.hasOwn(SIMULATE_OPTION_NAMES, name) && value !== undefined)
    .filter(([name]) => name !== 'seed' && name !== 'record')
    .map(([name, value]) => `${name}: ${JSON.stringify(value)},`);

  const loopBody = [
    `const result = ${isService ? 'await ' : ''}${runner}(${system}, {`,
    ...indented(['seed,', ...fields]),
    '});',
    `${expectWithSeed('result.violation?.detail')}.toBeUndefined();`,
    ...(judge === null ? [] : [`${expectWithSeed(`${judge}(result.history).verdict`)}.not.toBe('illegal');`]),
  ];
  const lines = [`for (let seed = ${seed}; seed < ${seed + SEEDS_PER_TEST}; seed++) {`, ...indented(loopBody), '}'];
  return { runner, lines, timeoutMs: SIMULATION_TIMEOUT_MS };
}

const expectWithSeed = (actual: string): string => `expect(${actual}, \`seed \${seed}\`)`;

function replayingBody({ system, judge, isService }: Subject, { release, seed, options, actions }: Run): TestBody {
  const runner = isService ? 'replayService' : 'replay';
  const lines = [
    'const run = {',
    ...(release === undefined ? [] : [`  release: ${quoted(release)},`]),
    `  seed: ${seed},`,
    `  options: ${JSON.stringify(options)},`,
    '  actions: [',
    ...actions.map(([at, action]) => `    [${at}, ${quoted(action)}],`),
    '  ] as [at: number, action: string][],',
    '};',
    `const result = ${isService ? 'await ' : ''}${runner}(${system}, run);`,
    'expect(result.violation?.detail).toBeUndefined();',
  ];

  if (judge !== null) lines.push(`expect(${judge}(result.world.history()).verdict).not.toBe('illegal');`);
  if (actions.some(([, action]) => action.startsWith('ask '))) {
    lines.push(
      `const outdated = ${quoted(OUTDATED)};`,
      "expect(result.happened.some(({ action }) => action.type === 'ask'), outdated).toBe(true);",
    );
  }
  return { runner, lines };
}

/** Returns `variants` for `variants['by-clock']`. */
const exportNameOf = (expression: string): string => /^\w+/.exec(expression)?.[0] ?? expression;

const indented = (lines: readonly string[]): string[] => lines.map((line) => `  ${line}`);

/** Quotes a string as a formatter would: in single quotes, unless it contains one. */
function quoted(text: string): string {
  const json = JSON.stringify(text);
  return text.includes("'") ? json : `'${json.slice(1, -1).replaceAll('\\"', '"')}'`;
}
