/** Two-phase commit in the player: small enough that everything that can happen can be looked at. */

import { type PlainWords, stateOf } from '@dsys/examples/testing/two-phase-commit/plain.js';
import {
  type Message,
  type State,
  twoPhase,
  twoPhaseForgetful,
} from '@dsys/examples/testing/two-phase-commit/two-phase.js';
import type { Scene, Stage } from '../player/scene.ts';
import { brief, TX } from './captions.ts';

const happened = ({ world }: Stage<PlainWords>, what: string): boolean => (world.sometimes()[what] ?? 0) > 0;

const knownText = (known: State['known'] | null): string =>
  known?.[TX] === undefined ? 'nothing' : `${TX} ${known[TX]}`;

/** Each role must complete the sentence “p1 is now …”. */
const PARTICIPANT_ROLES = { none: 'waiting', voted: 'prepared', commit: 'committed', abort: 'aborted' };

function roleOf({ id, known, open }: State): string {
  if (id !== 'coordinator') return PARTICIPANT_ROLES[known[TX] ?? 'none'];
  if (known[TX] !== undefined) return 'committed';
  if (open[TX] === undefined) return 'idle';
  return open[TX].isDecided ? 'committing' : `collecting votes (${open[TX].votes.length} of 2)`;
}

const latest = (records: readonly { readonly bytes: Uint8Array }[]): State['known'] | null =>
  records.length === 0 ? null : (JSON.parse(new TextDecoder().decode(records.at(-1)!.bytes)) as State['known']);

export const twoPhaseScene: Scene<PlainWords> = {
  name: 'explore-two-phase',
  version: 1,
  from: '@dsys/examples/testing/two-phase-commit/two-phase.js',
  variants: [
    { id: 'right', title: 'correct two-phase commit', fault: null, system: twoPhase, exported: 'twoPhase' },
    {
      id: 'forgetful',
      title: 'broken: the coordinator decides in memory only',
      fault: 'the coordinator sends “commit” before its decision is on disk.',
      system: twoPhaseForgetful,
      exported: 'twoPhaseForgetful',
    },
  ],
  look({ executor, disk }) {
    const state = stateOf<State>(executor!.core);
    const tone = state.id === 'coordinator' ? (state.known[TX] === undefined ? 'asks' : 'leads') : 'plain';
    return { role: roleOf(state), tone, memory: knownText(state.known), disk: knownText(latest(disk.inspect())) };
  },
  label: (message) => (message as Message).type,
  brief,
  asks: () => [{ op: TX, title: `Commit ${TX}` }],
  budget: { timeouts: 1, crashes: 1, asks: [{ node: 'coordinator', client: 1, op: TX }] },
  intro: 'Two participants must both commit transaction t1, or both abort it. Press Play.',
  goals: [
    {
      id: 'commit',
      title: 'Commit the transaction on both participants.',
      hint: 'Both must vote yes, each once its vote is on its disk.',
      reachedBy: (_before, _action, { world }) => (world.sometimes()['a transaction is committed'] ?? 0) >= 2,
    },
    {
      id: 'abort',
      title: 'Make the transaction abort, although neither participant votes against it.',
      hint: 'A coordinator that crashed before deciding has no record, so it aborts: a participant must query it again.',
      reachedBy: (_before, _action, after) => happened(after, 'a transaction is aborted'),
    },
    {
      id: 'break',
      title: 'Break the invariant in the broken variant: manually, or with the model checker’s counterexample.',
      hint: 'One participant gets “commit”, and the coordinator crashes before the other one does.',
      reachedBy: (_before, _action, { world }) => world.violation() !== null,
    },
  ],
};
