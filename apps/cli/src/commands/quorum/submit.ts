/** Checks, confirms and submits a membership change, and waits for it to finish. */
import type { QuorumMember } from '@dsys/quorum';
import { confirm } from '../../shared/confirm.ts';
import type { Context } from '../../shared/context.ts';
import { CommandError, EXIT, inputError, usageError } from '../../shared/exit.ts';
import { showText } from '../../shared/key.ts';
import { type Found, type OperatorOptions, reasonOf } from '../../shared/operators.ts';
import { plural } from '../../shared/table.ts';
import { facts } from '../log/facts.ts';
import { hasMajority, noMajorityError, previewOf } from './majority.ts';
import { ProgressReporter } from './progress.ts';
import {
  type Changed,
  hasEpoch,
  idsOf,
  isChanging,
  latestOf,
  membersOf,
  names,
  type Responder,
  type Status,
  StoreOperators,
} from './store.ts';

export interface ChangeOptions extends OperatorOptions {
  readonly replacePending?: true;
  readonly yes?: true;
  readonly json?: true;
}

/** A membership change that an operator has requested. */
export interface Change {
  /** The target membership. */
  readonly nodes: readonly QuorumMember[];
  /** The nodes that the command adds. */
  readonly added: readonly string[];
  /** The nodes that the command removes. */
  readonly removed: readonly string[];
  /** The removed nodes that have failed permanently. */
  readonly lost: readonly string[];
}

/** Runs the change that `plan` derives from the latest status. With a `question`, it needs confirmation. */
export async function submitChange(
  context: Context,
  options: ChangeOptions,
  plan: (status: Status) => Change,
  question?: string,
): Promise<number> {
  const operators = new StoreOperators(context, options);
  const { status, found } = await latestOf(operators);
  const { cluster, ring } = status;
  const change = plan(status);
  const coordinator = coordinatorOf(found, change);

  // A node that has just responded may have missed heartbeats only briefly.
  const up = membersOf(found).map(({ status }) => status.id);
  const error = noMajorityError(coordinator.status, change.lost, up);
  if (error !== null) throw error;

  if (!options.json) {
    const pending: [string, string][] = isChanging(status) ? [['next', names(idsOf(status.ring.targetMembers))]] : [];
    const lines = facts(context, [['now', names(ring.nodes)], ...pending, ['then', names(idsOf(change.nodes))]]);
    await context.write(`store ${showText(cluster)}\n\n${lines}\n`);
  }

  const forced = !hasMajority(status, change.lost);
  for (const warning of warningsOf(status, found, change)) context.note(`warning: ${warning}`);
  if (forced) context.note(previewOf(status, change.lost));

  if (question !== undefined && !options.yes) {
    if (!(await confirm(context, forced ? `${question} Data may be lost.` : question, false))) return EXIT.finding;
    await refuseStalePlan(operators, found, status);
  }

  // The target already includes the pending change. Before the first epoch, `replacePending` also resolves conflicts between
  // operators, so only they may set it.
  const replacePending = options.replacePending || (hasEpoch(status) && isChanging(status));
  const body = { nodes: change.nodes, lost: change.lost, ...(replacePending && { replacePending }) };
  const reporter = new ProgressReporter(context, operators, found);
  let answer = await request(context, operators, reporter, coordinator, body);
  if (answer.outcome === 'other-change') answer = await follow(reporter, change);

  const { outcome, message } = answer;
  if (options.json) {
    await context.writeJson({
      kind: 'dsys-quorum-change',
      version: 1,
      cluster,
      nodes: change.nodes,
      forced,
      outcome,
      message,
    });
  } else if (outcome === 'changed') {
    await context.write('  done: all nodes have their keys\n');
  } else {
    context.note(refusalText(answer, status));
  }

  return outcome === 'changed' ? EXIT.ok : EXIT.finding;
}

/** Prefers a node that has a majority, and then one that stays, because a node that leaves may not see the change finish. */
function coordinatorOf(found: readonly Found<Status>[], { nodes, lost }: Change): Responder {
  const members = membersOf(found).filter(({ status }) => !lost.includes(status.id));
  if (members.length === 0) {
    throw usageError('a node cannot declare itself lost', 'Pass a node that stays in the store with --url.');
  }
  const eligible = members.filter(({ status }) => noMajorityError(status, lost) === null);
  return eligible.find(({ status }) => idsOf(nodes).includes(status.id)) ?? eligible[0] ?? members[0]!;
}

function* warningsOf(status: Status, found: readonly Found<Status>[], { nodes, lost }: Change): Generator<string> {
  const { ring, replicationFactor: n } = status;
  if (nodes.length < Math.min(n, Math.max(ring.nodes.length, status.ring.targetMembers.length))) {
    yield `the change leaves ${plural(nodes.length, 'node')}, fewer than the replication factor of ${n}. Keys have fewer replicas until you add nodes`;
  }
  for (const { url, status } of found) {
    if (status !== null && lost.includes(status.id)) {
      yield `${showText(status.id)} still responds at ${url}. If you declare it lost, writes that only it has stored are lost`;
    }
  }
}

/** Throws if the target has changed during the prompt, because the request would silently undo that change. */
async function refuseStalePlan(
  operators: StoreOperators,
  found: readonly Found<Status>[],
  before: Status,
): Promise<void> {
  const [latest] = membersOf(await operators.survey(membersOf(found).map(({ url }) => url)));
  const targetText = (status: Status) => names(idsOf(status.ring.targetMembers));
  if (latest !== undefined && targetText(latest.status) !== targetText(before)) {
    throw new CommandError(
      EXIT.finding,
      `another operator has requested the members ${targetText(latest.status)} in the meantime, so nothing was done`,
      'Repeat the command.',
    );
  }
}

/** Sends the request, and reports progress until the node responds or loses its majority. */
async function request(
  context: Context,
  operators: StoreOperators,
  reporter: ProgressReporter,
  { url, status: { id } }: Responder,
  body: Pick<Change, 'nodes' | 'lost'>,
): Promise<Changed> {
  const abort = new AbortController();
  const response = operators
    .ask(url, 'nodes', body, { isSlow: true, signal: abort.signal })
    .catch((error: unknown) =>
      inputError(
        `${showText(id)} did not respond: ${reasonOf(error)}. The change may still be in progress`,
        'See dsys quorum status, and repeat the command: it is safe to retry.',
      ),
    );

  try {
    for (;;) {
      const answer = await reporter.nextPollOr(response);
      context.throwIfStopped();
      if (answer instanceof CommandError) throw answer;
      if (answer !== null) return answer;
      const members = await reporter.poll();
      const status = members.find((member) => member.url === url)?.status;
      if (status === undefined) continue;
      reporter.checkMajority(status, body.lost);
      reporter.report(status, members);
    }
  } finally {
    abort.abort();
  }
}

/** Keeps waiting after the outcome `other-change` if a later command has only extended this change. */
async function follow(reporter: ProgressReporter, { added, removed, lost }: Change): Promise<Changed> {
  for (;;) {
    const members = await reporter.poll();
    const status = members[0]?.status;
    if (status === undefined) return { outcome: 'unknown' };
    const target = idsOf(status.ring.targetMembers);
    const isIncluded = added.every((id) => target.includes(id)) && !removed.some((id) => target.includes(id));
    if (!hasEpoch(status) || !isIncluded) return { outcome: 'other-change' };
    if (!isChanging(status)) return { outcome: 'changed' };
    reporter.checkMajority(status, lost);
    reporter.report(status, members);
    await reporter.nextPollOr();
  }
}

function refusalText({ outcome, reason, message }: Changed, status: Status): string {
  if (reason === 'upgrade-required') return 'a member runs a release that is too old: upgrade all nodes first';

  switch (outcome) {
    case 'bad-request':
      return `refused: ${message}`;
    case 'other-change':
      return hasEpoch(status)
        ? 'another command has replaced this change: see dsys quorum ring, and repeat the command if it is still needed'
        : 'another change is in progress: see dsys quorum ring. Wait for it, or repeat the command with --replace-pending';
    case 'unavailable':
      return 'the node has left the store or has not joined it yet: pass another node with --url';
    case 'busy':
      return 'the node is overloaded: retry later';
    default:
      return 'the change may still be in progress: see dsys quorum status, and repeat the command; it is safe to retry';
  }
}
