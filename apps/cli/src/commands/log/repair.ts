import { setTimeout as sleep } from 'node:timers/promises';
import { Option } from 'commander';
import type { CommandSpec } from '../../shared/command.ts';
import { confirm, yesOption } from '../../shared/confirm.ts';
import type { Context } from '../../shared/context.ts';
import { EXIT, inputError, usageError } from '../../shared/exit.ts';
import { showAddress, showText } from '../../shared/key.ts';
import { connectionOptionsFor, type OperatorOptions, reasonOf } from '../../shared/operators.ts';
import { table } from '../../shared/table.ts';
import type { Answered, LogFamily, MemberState } from './family.ts';

interface RepairOptions extends OperatorOptions {
  readonly from?: string;
  readonly cancel?: true;
  readonly yes?: true;
}

type Operators = ReturnType<LogFamily['operators']>;

const POLL_MS = 200;
/** The command stops waiting if no member finishes within this time. */
const MAX_IDLE_MS = 60_000;

/**
 * Compares the members' states, and gives all of them the chosen one.
 *
 * @param name - The command's family, if it uses the admin API of another.
 */
export const repairCommandOf = (family: LogFamily, name: string = family.name): CommandSpec<RepairOptions> => ({
  name: 'repair',
  summary: 'compare the states of the members, and copy the correct one',
  description:
    'Shows which members have the same state. With --from, every member that differs from the named one keeps its state in a ' +
    'file, and copies the state of that member. Run the same code on all members first. Answers that wrong members have ' +
    'given are not undone. It requires the admin API. For a shard, pass the URLs of its members.',
  options: [
    new Option('--from <id>', 'the member whose state is correct'),
    new Option('--cancel', 'end the repair that is in progress').conflicts('from'),
    ...connectionOptionsFor(family.name),
    yesOption(),
  ],
  json: `one JSON object: kind "dsys-${family.kind}-repair", with "outcome" and "states"`,
  examples: [
    [`dsys ${name} repair --url http://localhost:9101`, 'shows which members agree, and changes nothing'],
    [`dsys ${name} repair --from n1 --url http://localhost:9101`, 'also repairs the others, after confirmation'],
  ],
  async run(context, { json = false, yes = false, cancel = false, from, ...options }) {
    const operators = family.operators(context, options);
    const url = await memberUrl(operators);
    const ask = (route: string, body: object = {}) => request(context, operators, url, route, body);

    const finish = async (isOk: boolean, text: string, fields: object) => {
      if (json) {
        await context.writeJson({ kind: `dsys-${family.kind}-repair`, version: 1, ...fields });
      } else {
        await context.write(`${text}\n`);
      }
      return isOk ? EXIT.ok : EXIT.finding;
    };

    if (cancel) {
      const { outcome } = await ask('cancel-repair');
      return finish(true, 'No repair is in progress now.', { outcome });
    }

    const { index: checkIndex, states = [] } = await ask('compare');
    if (!json) await context.write(`${statesText(context, states)}\n`);
    if (from === undefined) {
      if (states.every(({ checksum }) => checksum !== undefined && checksum === states[0]!.checksum)) {
        return finish(true, 'All members have the same state.', { outcome: 'equal', states });
      }
      const advice = 'To repair the members that differ, add --from with a member whose state is correct.';
      return finish(false, advice, { outcome: 'different', states });
    }

    if (!(await confirm(context, questionFor(from, states), yes))) return EXIT.finding;

    const { index } = await ask('repair', { from, checkIndex });
    const outcome = await follow(context, operators, index!);
    const texts = {
      repaired: `All members have the state of ${showText(from)}.`,
      cancelled: `The repair was cancelled, or ${showText(from)} has lost its state. Compare the states again.`,
      pending: `The repair continues. See dsys ${family.name} status for what it needs, or end it with --cancel.`,
    };
    return finish(outcome === 'repaired', texts[outcome], { outcome, from, states });
  },
});

/** Any member that knows a leader can take the requests, even an excluded one. */
async function memberUrl(operators: Operators): Promise<string> {
  const found = (await operators.survey()).find(({ status }) => status?.leader) ?? (await operators.leader());
  if (found.status!.service?.repair !== undefined) return found.url;
  throw inputError(
    `${showText(found.status!.id)} does not support repairs`,
    'Only replicate() services, shards and the key-value store do.',
  );
}

/** Throws an input error unless the request succeeds. */
async function request(
  context: Context,
  operators: Operators,
  url: string,
  route: string,
  body: object,
): Promise<Answered> {
  const retry = 'It is safe to run the command again.';
  const answer = await operators.ask(url, route, body, { isSlow: true }).catch((error: unknown) => {
    context.throwIfStopped();
    throw inputError(`${showAddress(url, 200)} did not respond (${reasonOf(error)})`, retry);
  });
  if (answer.httpStatus === 200) return answer;
  if (answer.outcome === 'unknown') throw inputError('the request may or may not have taken effect', retry);
  throw inputError(`refused: ${showText(answer.message ?? answer.outcome, 400)}`);
}

const NOTES = { independent: '', copy: 'copied, or replayed unverified', suspect: 'has failed a check' };

const idsText = (ids: readonly string[]): string => ids.map((id) => showText(id)).join(', ');

function statesText(context: Context, states: readonly MemberState[]): string {
  const rows = states.map(({ id, checksum, standing = 'independent' }) => {
    if (checksum === undefined) return [showText(id), '-', '-', 'does not report'];
    const equal = states.filter((other) => other.id !== id && other.checksum === checksum).map((other) => other.id);
    return [showText(id), showText(checksum.slice(0, 8)), idsText(equal) || 'none', NOTES[standing] ?? ''];
  });
  return table(
    context,
    [{ title: 'member' }, { title: 'checksum' }, { title: 'agrees with' }, { title: 'note' }],
    rows,
  );
}

function questionFor(from: string, states: readonly MemberState[]): string {
  const chosen = states.find(({ id }) => id === from)?.checksum;
  if (chosen === undefined) {
    const reporting = states.filter(({ checksum }) => checksum !== undefined).map(({ id }) => id);
    throw usageError(
      `--from is ${showText(from)}, which is not a member that reports its state`,
      `Start it, or choose one of ${idsText(reporting)}.`,
    );
  }

  const others = idsText(states.filter(({ checksum }) => checksum !== chosen).map(({ id }) => id));
  if (others === '') return `All members agree. Accept the state of ${showText(from)}?`;
  return `Replace the state of ${others} with that of ${showText(from)}?`;
}

/** Asks the members in turn, because any of them may restart meanwhile. */
async function follow(
  context: Context,
  operators: Operators,
  index: number,
): Promise<'repaired' | 'cancelled' | 'pending'> {
  const { urls } = operators;
  let [shown, shownAtMs] = ['', performance.now()];
  for (let turn = 0; performance.now() - shownAtMs < MAX_IDLE_MS; turn++) {
    await sleep(POLL_MS);
    const repair = (await operators.ask(urls[turn % urls.length]!, 'repair').catch(() => null))?.repair;
    context.throwIfStopped();
    if (repair === undefined) continue;
    if (repair?.index !== index) return 'cancelled';
    if (repair.waitingFor.length === 0) return 'repaired';
    const waiting = idsText(repair.waitingFor.toSorted());
    if (waiting === shown) continue;
    context.note(`waiting for ${waiting}`);
    [shown, shownAtMs] = [waiting, performance.now()];
  }
  return 'pending';
}
