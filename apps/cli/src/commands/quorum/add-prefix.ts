import { Option } from 'commander';
import type { CommandSpec } from '../../shared/command.ts';
import { CommandError, EXIT, inputError, usageError } from '../../shared/exit.ts';
import { showText } from '../../shared/key.ts';
import { connectionOptionsFor, type OperatorOptions, reasonOf } from '../../shared/operators.ts';
import { areDown, type Changed, latestOf, StoreOperators } from './store.ts';

interface PrefixOptions extends OperatorOptions {
  readonly n?: string;
}

const RULES: readonly string[] = ['siblings', 'last-write-wins', 'linearizable', 'counter', 'set', 'map'];

/** `dsys quorum add-prefix`: adds a conflict policy for an unused key prefix. */
export const addPrefixCommand: CommandSpec<PrefixOptions> = {
  name: 'add-prefix',
  summary: 'add a rule for a key prefix under which no key exists yet',
  description:
    'All nodes must be up. They refuse writes to the prefix while they verify that it is unused. The rule cannot be changed or removed ' +
    'later. The store remembers it. Afterwards, add it to the prefixes option of openQuorum, because ' +
    'a restored store must be started with all prefixes.',
  operands: [
    ['<prefix>', 'the key prefix'],
    ['<rule>', `its conflict policy: ${RULES.join(', ')}`],
  ],
  options: [
    new Option('--n <number>', 'its replication factor, at most the highest one in use (default: the store’s n)'),
    ...connectionOptionsFor('quorum'),
  ],
  json: 'one JSON object: kind "dsys-quorum-prefix", with "outcome"',
  examples: [['dsys quorum add-prefix likes/ counter --url http://localhost:9101', 'store counters under likes/']],
  async run(context, { json = false, n, ...options }, [prefix, rule]) {
    if (!RULES.includes(rule!)) throw usageError(`${showText(rule!)} is not a rule`, `Use one of ${RULES.join(', ')}.`);
    if (n !== undefined && !/^[1-9]\d*$/.test(n)) {
      throw usageError(`--n must be an integer above 0, got ${showText(n)}`);
    }

    const operators = new StoreOperators(context, options);
    const { url, status } = await latestOf(operators);
    const { down } = status;
    if (down.length > 0) {
      throw new CommandError(
        EXIT.finding,
        `a new prefix needs all nodes, but ${areDown(down)}`,
        'Start the nodes that are down, or remove them with dsys quorum remove --lost.',
      );
    }

    const config = { prefix, rule, ...(n !== undefined && { n: Number(n) }) };
    let answer: Changed;
    try {
      answer = await operators.ask(url, 'prefixes', config, { isSlow: true });
    } catch (error) {
      context.throwIfStopped();
      throw inputError(
        `${showText(status.id)} did not respond: ${reasonOf(error)}. The prefix may still be added`,
        'Repeat the command: it is safe to retry.',
      );
    }

    const { outcome, reason, message } = answer;
    const { cluster } = status;
    if (json) {
      await context.writeJson({ kind: 'dsys-quorum-prefix', version: 1, cluster, ...config, outcome, reason, message });
    } else if (outcome === 'changed') {
      await context.write(`store ${showText(cluster)}: the prefix ${showText(prefix!)} has the rule ${rule}\n`);
    } else {
      context.note(refusalText(answer, showText(prefix!)));
    }

    return outcome === 'changed' ? EXIT.ok : EXIT.finding;
  },
};

function refusalText({ outcome, reason, message }: Changed, prefix: string): string {
  if (reason === 'upgrade-required') return 'a member runs a release that is too old: upgrade all nodes first';

  switch (outcome) {
    case 'bad-request':
      return `refused: ${message}`;
    case 'prefix-in-use':
      return `a key or tombstone exists under ${prefix}, so nothing was changed: choose an unused prefix`;
    case 'other-change':
      return 'another change is in progress: retry later';
    case 'unavailable':
      return 'the node has left the store or has not joined it yet: pass another node with --url';
    case 'busy':
      return 'the node is overloaded: retry later';
    default:
      return 'the prefix may still be added: repeat the command; it is safe to retry';
  }
}
