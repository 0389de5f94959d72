import type { ReconfigureResult } from '@dsys/pbft';
import type { OperatorStatus } from '@dsys/pbft/operator';
import type { CommandSpec } from '../../shared/command.ts';
import { EXIT, inputError } from '../../shared/exit.ts';
import {
  connectionOptionsFor,
  noneReached,
  type OperatorOptions,
  Operators,
  reasonOf,
} from '../../shared/operators.ts';
import { readAs } from './configuration.ts';

type Answer = ReconfigureResult | { readonly outcome: 'bad-request'; readonly message: string };

/** `dsys pbft reconfigure`: submits an approved change. */
export const reconfigureCommand: CommandSpec<OperatorOptions> = {
  name: 'reconfigure',
  summary: 'apply a configuration change that a quorum has approved',
  description:
    'Submits the approvals to the first reachable replica, and waits until it has entered the new epoch. Upgrade all replicas first. ' +
    'Exits with 1 if the change is rejected or its outcome is unknown. It is safe to run the command again.',
  operands: [['<approvals...>', 'the output of dsys pbft approve, one file per member']],
  options: connectionOptionsFor('pbft'),
  json: 'one JSON object: kind "dsys-pbft-change"',
  examples: [['dsys pbft reconfigure acme.json bolt.json corn.json --url http://localhost:9101', 'apply a change']],
  async run(context, { json = false, ...options }, files) {
    const operators = new Operators<OperatorStatus, Answer>(context, 'pbft', options);
    const approvals = await Promise.all(
      files.map((file) => readAs(context, file, (text) => JSON.parse(text) as unknown)),
    );
    const found = await operators.survey();
    const url = found.find(({ status }) => status?.health.live)?.url;
    if (url === undefined) throw noneReached(found);

    const { httpStatus, ...answer } = await operators
      .ask(url, 'reconfigure', { approvals }, { isSlow: true })
      .catch((error: unknown) => {
        context.throwIfStopped();
        context.note(`${url}: ${reasonOf(error)}`);
        return { outcome: 'unknown', httpStatus: 0 } as const;
      });
    if (answer.outcome === 'bad-request') {
      throw inputError(`${url}: ${answer.message}`, httpStatus === 404 ? 'Upgrade the replica.' : undefined);
    }

    if (json) {
      await context.writeJson({ kind: 'dsys-pbft-change', version: 1, ...answer });
    } else {
      await context.write(`${textOf(answer)}\n`);
    }
    return answer.outcome === 'reconfigured' ? EXIT.ok : EXIT.finding;
  },
};

function textOf(result: ReconfigureResult): string {
  if (result.outcome === 'reconfigured') return `the change has started epoch ${result.epoch}`;
  if (result.outcome === 'rejected') return `the change was rejected: ${result.reason}`;
  return 'the outcome is unknown; run the command again';
}
