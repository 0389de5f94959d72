/** Monitors of membership: the log determines the configuration, and removed members do not disrupt the cluster. */
import type { Monitor, Report } from '@dsys/sim';
import type { Configuration, RaftEvent, RaftState, RaftTypes } from '../src/index.ts';
import { stateOf } from './variants.ts';

/** The members that were committed at each index, as text. */
type Committed = Readonly<Record<number, string>>;

/**
 * The last configuration in the log is in effect, committed or not (Raft §6), and a committed configuration is the same
 * on all nodes.
 */
export const membersAreOfTheLog: Monitor<RaftTypes, Committed> = {
  name: 'the configuration matches the log',
  init: {},
  observe(committed, event, report) {
    if (event.type !== 'stepped') return committed;
    const { node, input, outputs } = event;
    const s = stateOf(event.core);
    const { log, configurations } = s;
    const { index } = configurations.at(-1)!;
    if (index > log.lastIndex || (index > log.baseIndex && log.at(index).kind !== 'configuration'))
      report.broken(`${node} uses the configuration of entry ${index}, which is not in its log.`);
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
 * A removed member's responses do not depose a leader, and it does not campaign once it knows of its removal (R29,
 * thesis §4.2.3). A removed leader steps down if its transfer fails (R31).
 */
export const outsidersKeepQuiet: Monitor<RaftTypes, Led> = {
  name: 'a removed node does not disrupt the cluster',
  init: {},
  observe(led, event, report) {
    if (event.type !== 'stepped') return led;
    const { node, input, outputs } = event;
    const s = stateOf(event.core);
    // A leader that steps down within its term does so on a timer, not because of a message.
    const isDeposed = led[node] !== undefined && s.role !== 'leader' && s.term > led[node];
    if (isDeposed && input?.type === 'receive' && !isIn(s.configuration, input.from)) {
      const { type } = input.message;
      if (type === 'appendEntriesResult' || type === 'installSnapshotResult' || type === 'vote' || type === 'readIndex')
        report.broken(`${node} was deposed by ${type} from the non-member ${input.from}.`);
    }
    // A requested transfer returns a result, and the leader continues until it may leave. A leader with a full disk
    // also remains leader.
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
    report.broken(`${node} was removed and its transfer failed, but it is still leader.`);
  if (event.type !== 'role' || event.role === 'follower' || event.role === 'leader') return;
  // While a change is uncommitted, other nodes may still use the previous configuration.
  const { index } = s.configurations.findLast((each) => each.index <= s.commitIndex) ?? s.configurations[0]!;
  if (!s.configurations.some((each) => each.index >= index && votes(each.configuration, node)))
    report.broken(`${node} knows that it was removed, but campaigns.`);
}

const votes = ({ voters, outgoing }: Configuration, node: string): boolean =>
  [...voters, ...(outgoing ?? [])].some(({ id }) => id === node);

const isIn = (configuration: Configuration, node: string): boolean =>
  votes(configuration, node) || configuration.learners.some(({ id }) => id === node);
