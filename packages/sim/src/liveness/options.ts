/** Validates the options of the liveness mode, and fills in their defaults. */
import { integerWithin, type OptionNames, outOfRange, resolveOptions, wrongType } from '@dsys/codec';
import type { NodeId } from '@dsys/transport';
import { checkObject } from '../checked.ts';
import type { Range, Tolerated } from '../faults/profile.ts';
import type { CoreChoice, LastingFault, LivenessOptions, LivenessPlan } from './types.ts';

/** Options with defaults applied, except those that depend on the system. */
export type LivenessSettings = LivenessOptions &
  Required<Pick<LivenessOptions, 'faults' | 'flushUs' | 'maxGapUs' | 'durationUs' | 'callsOutside'>>;

const OPTION_NAMES: OptionNames<LivenessOptions> = {
  maxOutside: true,
  faults: true,
  flushUs: true,
  maxGapUs: true,
  durationUs: true,
  mustSucceed: true,
  callsOutside: true,
  plan: true,
};

const PLAN_NAMES: OptionNames<LivenessPlan> = { core: true, outside: true, faults: true, flushUs: true, idleUs: true };

/** The durations that each kind of fault has. */
const DURATIONS: Readonly<Record<LastingFault['kind'], readonly string[]>> = {
  dead: [],
  'crash-loop': ['downUs', 'upUs'],
  pauses: ['downUs', 'upUs'],
  'far-behind': ['downUs', 'lagUs'],
  'hung-disk': [],
  'full-disk': [],
  'slow-disk': ['flushUs'],
  'send-only': [],
  'receive-only': [],
  'partial-links': [],
  flapping: ['downUs', 'upUs'],
  'clock-drift': [],
};

const KINDS = /* @__PURE__ */ Object.keys(DURATIONS) as readonly LastingFault['kind'][];
const MAX = Number.MAX_SAFE_INTEGER;

/** Throws `RangeError` or `TypeError` for an invalid option. */
export function livenessSettings(given: true | LivenessOptions, tolerated: Tolerated = {}): LivenessSettings {
  if (given !== true && (typeof given !== 'object' || given === null)) {
    throw wrongType('liveness', 'a boolean or an object with options', given);
  }

  const options = resolveOptions('liveness', given === true ? {} : given, OPTION_NAMES);
  const {
    maxOutside = 0,
    faults = KINDS.filter((kind) => isTolerated(kind, tolerated)),
    flushUs = [1_000, 1_500_000],
    maxGapUs = 60_000_000,
    durationUs = Math.ceil(maxGapUs / 2),
    mustSucceed = [],
    callsOutside = false,
  } = options;

  integerWithin('liveness.maxOutside', maxOutside, 0, MAX);
  integerWithin('liveness.maxGapUs', maxGapUs, 1, MAX);
  integerWithin('liveness.durationUs', durationUs, 0, MAX);
  checkRange('liveness.flushUs', flushUs);
  checkList('liveness.faults', faults, KINDS);
  if (!Array.isArray(mustSucceed)) throw wrongType('liveness.mustSucceed', 'an array of operation names', mustSucceed);
  if (typeof callsOutside !== 'boolean') throw wrongType('liveness.callsOutside', 'a boolean', callsOutside);
  return { ...options, faults, flushUs, maxGapUs, durationUs, callsOutside };
}

function isTolerated(kind: LastingFault['kind'], tolerated: Tolerated): boolean {
  const { crash = true, fullDisk = true, clocks = true, driftPpm = 0 } = tolerated;
  if (kind === 'dead' || kind === 'crash-loop') return crash;
  if (kind === 'full-disk') return fullDisk;
  return kind !== 'clock-drift' || clocks || driftPpm > 0;
}

/** Throws unless the core is not empty, and both lists name different nodes of the system. */
export function checkCore(name: string, choice: CoreChoice, nodes: readonly NodeId[]): void {
  checkObject(name, choice);
  checkList(`${name}.core`, choice.core, nodes);
  if (choice.core.length === 0) throw outOfRange(`${name}.core`, 'at least one node', 'none');
  const others = nodes.filter((id) => !choice.core.includes(id));
  checkList(`${name}.outside`, choice.outside, others);
}

/** Throws if a plan that the caller has written does not fit these nodes. */
export function checkPlan(plan: LivenessPlan, nodes: readonly NodeId[]): void {
  checkCore('liveness.plan', plan, nodes);
  resolveOptions('liveness.plan', plan, PLAN_NAMES);
  if (plan.idleUs !== null) checkRange('liveness.plan.idleUs', plan.idleUs);

  checkObject('liveness.plan.flushUs', plan.flushUs);
  checkList('liveness.plan.flushUs', Object.keys(plan.flushUs), nodes);
  for (const [id, us] of Object.entries(plan.flushUs)) integerWithin(`liveness.plan.flushUs.${id}`, us, 0, MAX);

  if (!Array.isArray(plan.faults)) throw wrongType('liveness.plan.faults', 'an array', plan.faults);
  for (const [i, fault] of plan.faults.entries()) checkFault(`liveness.plan.faults[${i}]`, fault, plan, nodes);
}

function checkFault(name: string, fault: LastingFault, { outside }: CoreChoice, nodes: readonly NodeId[]): void {
  checkObject(name, fault);
  checkList(`${name}.kind`, [fault.kind], KINDS);
  checkList(`${name}.node`, [fault.node], outside);
  integerWithin(`${name}.afterUs`, fault.afterUs, 0, MAX);
  for (const field of DURATIONS[fault.kind]) integerWithin(`${name}.${field}`, Reflect.get(fault, field), 1, MAX);

  const fields = ['kind', 'node', 'afterUs', ...DURATIONS[fault.kind]];
  if (fault.kind === 'clock-drift') {
    integerWithin(`${name}.ppm`, fault.ppm, -999_999, 1_000_000);
    fields.push('ppm');
  } else if (fault.kind === 'partial-links' || fault.kind === 'flapping') {
    checkList(`${name}.peers`, fault.peers, nodes);
    fields.push('peers');
  }
  resolveOptions<object>(name, fault, Object.fromEntries(fields.map((field) => [field, true])));
}

function checkRange(name: string, range: Range): void {
  if (!Array.isArray(range) || range.length !== 2) throw wrongType(name, '[min, max]', range);
  integerWithin(`${name}[0]`, range[0], 0, MAX);
  integerWithin(`${name}[1]`, range[1], range[0], MAX);
}

function checkList(name: string, list: readonly string[], allowed: readonly string[]): void {
  if (!Array.isArray(list)) throw wrongType(name, 'an array', list);
  for (const each of list) {
    if (!allowed.includes(each)) throw outOfRange(name, `among ${allowed.join(', ') || 'no nodes'}`, each);
  }
}
