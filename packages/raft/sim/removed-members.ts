/** Monitors of members and of removed members: the log decides who they are, and removed members disturb nobody. */
import type { Monitor, Report } from '@dsys/sim';
import type { Configuration, RaftEvent, RaftState, RaftTypes } from '../src/index.js';
import { stateOf } from './variants.js';

/** The members that were committed at each index, as text. */
type Committed = Readonly<Record<number, string>>;

/**
 * The last configuration in the log is in force, committed or not (Raft §6); a committed configuration is the same
 * everywhere.
 */
export const membersAreOfTheLog: Monitor<RaftTypes, Committed> = {
  name: 'who takes part is what the log says',
  init: {},
  observe(committed, event, report) {
    if (event.type !== 'stepped') return committed;
    const { node, input, outputs } = event;
    const s = stateOf(event.core);
    const { log, configurations } = s;
    const { index } = configurations.at(-1)!;
    if (index > log.lastIndex || (index > log.baseIndex && log.at(index).kind !== 'configuration'))
      report.broken(`${node} goes by the members of entry ${index}, which is none of its log.`);
    if (input === null) checkAll(committed, node, s, report);
    let known = committed;
    for (const output of outputs) {
      if (output.type === 'install') checkAll(committed, node, s, report);
      if (output.type !== 'event' || output.event.type !== 'configuration' || output.event.what !== 'committed')
        continue;
      if (known[output.event.index] === undefined)
        known = { ...known, [output.event.index]: JSON.stringify(output.event.configuration) };
    }
    return known;
  },
  // The configurations follow from the entries, which `logsAgree` has.
  fingerprint: () => '',
};

function checkAll(committed: Committed, node: string, s: RaftState, report: Report): void {
  for (const { index, configuration } of s.configurations) {
    const known = committed[index];
    if (index > s.commitIndex || known === undefined || known === JSON.stringify(configuration)) continue;
    report.broken(`${node} takes ${JSON.stringify(configuration)} for the members of entry ${index}, not ${known}.`);
  }
}

/** The term that a node leads. */
type Led = Readonly<Record<string, number | undefined>>;

/**
 * A removed member deposes no leader by its answers, and does not stand once it knows that it is out (R29, thesis
 * §4.2.3); a leader that has left, and hands over in vain, leads no longer (R31).
 */
export const outsidersKeepQuiet: Monitor<RaftTypes, Led> = {
  name: 'who takes no part disturbs nobody',
  init: {},
  observe(led, event, report) {
    if (event.type !== 'stepped') return led;
    const { node, input, outputs } = event;
    const s = stateOf(event.core);
    // A leader that steps down in its own term does so by its clock, and not because of a message that has come in that
    // moment.
    const isDeposed = led[node] !== undefined && s.role !== 'leader' && s.term > led[node];
    if (isDeposed && input?.type === 'receive' && !isIn(s.configuration, input.from)) {
      const { type } = input.message;
      if (type === 'appendEntriesResult' || type === 'installSnapshotResult' || type === 'vote' || type === 'readIndex')
        report.broken(`${node} led, until ${input.from}, which takes no part, said ${type}.`);
    }
    // A leader that was asked to hand over gives an answer, and goes on until it may leave. A leader whose disk is full
    // leads on.
    const wasAsked = outputs.some(({ type }) => type === 'answer');
    for (const output of outputs) if (output.type === 'event') checkEvent(s, output.event, wasAsked, report);
    const now = s.role === 'leader' ? s.term : undefined;
    return led[node] === now ? led : { ...led, [node]: now };
  },
  fingerprint: () => '',
};

function checkEvent(s: RaftState, event: RaftEvent, wasAsked: boolean, report: Report): void {
  const { id: node, role } = s;
  if (
    event.type === 'transfer' &&
    event.what === 'failed' &&
    !wasAsked &&
    role === 'leader' &&
    !votes(s.configuration, node)
  )
    report.broken(`${node} has left, handed over in vain, and leads on.`);
  if (event.type !== 'role' || event.role === 'follower' || event.role === 'leader') return;
  // Where a change is not committed, the configuration before may still be in force elsewhere.
  const { index } = s.configurations.findLast((each) => each.index <= s.commitIndex) ?? s.configurations[0]!;
  if (!s.configurations.some((each) => each.index >= index && votes(each.configuration, node)))
    report.broken(`${node} knows that it was left out, and stands for election.`);
}

const votes = ({ voters, outgoing }: Configuration, node: string): boolean =>
  [...voters, ...(outgoing ?? [])].some(({ id }) => id === node);

const isIn = (configuration: Configuration, node: string): boolean =>
  votes(configuration, node) || configuration.learners.some(({ id }) => id === node);
