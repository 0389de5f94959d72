/** Runs the playground's cluster without a browser. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import * as bloom from '@dsys/bloom';
import * as cms from '@dsys/cms';
import * as service from '@dsys/core/service';
import * as hashring from '@dsys/hashring';
import * as hll from '@dsys/hll';
import { DOCS } from '../build/paths.ts';
import type { Action, Message, ProtocolName } from '../demos/playground/model.ts';
import { loadDefinition } from '../demos/playground/worker/definition.ts';
import { Session } from '../demos/playground/worker/session.ts';

const MODULES: Record<string, unknown> = { bloom, cms, hashring, hll, 'core/service': service };
const PAGE = readFileSync(join(DOCS, 'demos/playground/index.md'), 'utf8');

export const preset = (name: string): string => new RegExp(`#${name}>\\s+\`{3}ts\n(.*?)\n\`{3}`, 's').exec(PAGE)![1]!;
export const define = (code: string) => loadDefinition(code, (specifier) => MODULES[specifier.slice('@dsys/'.length)]);
export const call = (name: string, args = '', isQuery = false): Action => ({ type: 'call', name, args, isQuery });

/** The page waits between two steps, and nothing may happen meanwhile. */
const TURNS_BETWEEN_STEPS = 100;

/** Returns a function that applies actions, and runs until the cluster is idle. Its `step` runs only one step. */
export async function play(code: string, protocol: ProtocolName) {
  const session = new Session();
  const first = await session.start(await define(code), protocol);

  async function step(...actions: Action[]) {
    for (let turn = 0; turn < TURNS_BETWEEN_STEPS; turn++) await setImmediate();
    return session.step(actions);
  }

  async function act(...actions: Action[]) {
    const steps = [await step(...actions)];
    while (!steps.at(-1)!.isIdle) steps.push(await step());
    const view = steps.at(-1)!;
    const sent: Message[] = steps.flatMap(({ messages }) => messages.filter(({ isRoutine }) => !isRoutine));
    return { ...view, steps, sent, states: view.members.map(({ state }) => state), result: view.calls.at(-1)?.result };
  }

  return Object.assign(act, { first, step });
}
