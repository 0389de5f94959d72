/** Clients that use keys under every rule, and draw the options of each call. */
import { below, pick } from '@dsys/core';
import { NotApplied, OutcomeUnknown } from '@dsys/core/service';
import type { ServiceEnv, ServiceWorkload } from '@dsys/sim';
import { copiesOf } from '../../src/configuration/prefix-config.ts';
import { ABORT } from '../option-tables.ts';
import { type Cluster, type Draw, INITIAL_MEMBERS, type Process, RULES, type Rule, type Write } from './types.ts';

export interface Op {
  readonly f: 'read' | 'write' | 'delete' | 'list';
  readonly key: string;
  /** Unique in the run. A written value is this name, padded with spaces to `bytes`. */
  readonly name: string;
  readonly bytes: number;
}

/** The prefix that the operator adds. Every other prefix is named after its rule. */
export const ADDED_PREFIX = 'added/';
const PREFIXES = [...RULES.map((rule) => `${rule}/`), ADDED_PREFIX];
export const KEYS = PREFIXES.flatMap((prefix) => [`${prefix}0`, `${prefix}1`]);

export const ruleFor = ({ addedRule }: Cluster, key: string): Rule =>
  key.startsWith(ADDED_PREFIX) ? addedRule : (key.split('/')[0] as Rule);

/** Returns the outcome of a failed call. An unexpected error becomes an unhandled rejection, which fails the run. */
export function outcomeOf(error: unknown): 'fail' | 'info' {
  if (error instanceof NotApplied) return 'fail';
  if (!(error instanceof OutcomeUnknown)) void Promise.reject(error);
  return 'info';
}

/** Draws the options of the calls of one operation. It omits an `r` or `w` above `maxQuorum`, which would be refused. */
export function drawFor({ shared, clock }: ServiceEnv, instance: string, maxQuorum = 0): Draw {
  const { draws } = shared as Cluster;
  return (label, table) => {
    const options = draws.draw(label, table, { instance, share: 0.35 });
    for (const quorum of ['r', 'w']) if (options[quorum] > maxQuorum) delete options[quorum];

    const { abortAfterMs } = draws.draw('call', ABORT, { instance, share: 0.1 });
    return abortAfterMs === undefined ? options : { ...options, signal: clock.timeout(abortAfterMs) };
  };
}

/** Checks that a listing has each key once, including every counter that a majority had stored before. */
async function list({ env, calls }: Process, draw: Draw): Promise<void> {
  const { writes } = env.shared as Cluster;
  const stored = writes.filter(
    ({ key, outcome, isStrict }) => key.startsWith('counter/') && outcome === 'ok' && isStrict,
  );
  const { prefix, keys } = await calls(draw).list();

  const isComplete = stored.every(({ key }) => !key.startsWith(prefix) || keys.includes(key));
  if (!isComplete || new Set(keys).size < keys.length || keys.some((key) => !key.startsWith(prefix))) {
    throw new Error(`The listing of "${prefix}" is wrong: ${keys.join(', ')}`);
  }
}

/** Runs a write or a removal, and records it for the final check. */
async function write(process: Process, { f, key, name, bytes }: Op, rule: Rule, draw: Draw): Promise<void> {
  const { writes } = process.env.shared as Cluster;
  const value = f === 'write' || rule === 'counter' ? name.padEnd(bytes) : null;
  const record: Write = { key, value, outcome: 'info', isStrict: false, removes: [], hasObserved: false };
  writes.push(record);

  const calls = process.calls((label, table) => {
    const options = draw(label, table);
    record.isStrict = options.w === undefined && !options.sloppyQuorum;
    return options;
  });

  try {
    if (rule === 'siblings') {
      await calls.replace(key, value, (removes) => Object.assign(record, { removes, hasObserved: true }));
    } else if (value !== null) {
      await calls.add(key, rule, value);
    } else {
      const added = writes.findLast((each) => each.key === key && each.value !== null && each.outcome === 'ok');
      record.removes = [added?.value ?? name];
      await calls.remove(key, rule, record.removes[0]);
      record.hasObserved = record.isStrict && added?.isStrict === true;
    }
    record.outcome = 'ok';
  } catch (error) {
    if (error instanceof NotApplied) record.outcome = 'fail';
    throw error;
  }
}

/** Returns the value that the history records. */
async function perform(process: Process, op: Op): Promise<string | null> {
  const { env, node } = process;
  const rule = ruleFor(env.shared as Cluster, op.key);
  const draw = drawFor(env, op.name, rule === 'linearizable' ? 0 : copiesOf(node['core'].state.placement, op.key));
  if (op.f === 'read') return (await process.calls(draw).read(op.key, rule))[0]?.trim() ?? null;

  if (op.f === 'list') {
    await list(process, draw);
    env.note('covered', 'list succeeds');
  } else {
    await write(process, op, rule, draw);
    env.note('covered', `a write succeeds under ${op.key.slice(0, -1)}`);
  }
  return op.name;
}

export const WORKLOAD_CASES = ['list succeeds', ...PREFIXES.map((prefix) => `a write succeeds under ${prefix}`)];

export const workload: ServiceWorkload<Process, Op> = {
  acceptsClients: (id) => INITIAL_MEMBERS.includes(id),
  next: (random, client, count) => ({
    f: below(random, 25) === 0 ? 'list' : pick(random, ['read', 'write', 'write', 'delete'] as const),
    key: pick(random, KEYS),
    name: `${client}.${count}`,
    bytes: below(random, 5) === 0 ? pick(random, [900, 10_000]) : 0,
  }),
  describe: ({ f, key, name }) => (f === 'write' ? { f, key, value: name } : { f, key }),
  async ask(process, op) {
    const { steps } = process.env.shared as Cluster;
    const { ranges } = process.node['core'].state.placement;
    const isVerifying = steps.every(({ type }) => type === 'verify');
    if (isVerifying || !ranges.some(([prefix]) => op.key.startsWith(prefix))) return { type: 'fail' };

    process.pending.add(op);
    try {
      return { type: 'ok', value: await perform(process, op) };
    } catch (error) {
      return { type: outcomeOf(error) };
    } finally {
      process.pending.delete(op);
    }
  },
};
