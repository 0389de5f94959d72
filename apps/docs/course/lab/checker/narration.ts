/** Describes an event of a counterexample in sentences. */
import type { Output } from '@dsys/core';
import type { Message, NodeState } from '../model.ts';
import { labelOf } from './display.ts';
import { type Command, type LabTypes, NO_OP, nameOf } from './protocol.ts';
import { show } from './scope.ts';

const LIST = new Intl.ListFormat('en');

export function requestText(node: string, command: Command, isRepeated: boolean): string {
  const request = `the ${command.op} ${nameOf(command)}`;
  return `${node} receives ${request} from client ${command.client}${isRepeated ? ' again' : ''}.`;
}

export const receiveText = ({ from, to, label }: Message, isRepeated: boolean): string =>
  `${to} receives ${label} from ${from}${isRepeated ? ' again' : ''}.`;

/** Returns what a node did in an event, in order, or '' if it did nothing that the checker can see. */
export function effectsText(before: NodeState, after: NodeState, outputs: readonly Output<LabTypes>[]): string {
  /** Each clause is a verb, and the list that consecutive effects of one kind share. */
  const clauses: { readonly verb: string; readonly items: string[] }[] = [];
  function add(verb: string, item?: string): void {
    if (item === undefined || clauses.at(-1)?.verb !== verb) clauses.push({ verb, items: [] });
    if (item !== undefined) clauses.at(-1)!.items.push(item);
  }

  if (after.role !== 'down' && (after.role !== before.role || after.term !== before.term)) {
    add(`is now ${after.role === 'leader' ? 'the leader of' : `a ${after.role} in`} term ${after.term}`);
  }

  for (const output of outputs) {
    if (output.type === 'persist')
      add(clauses.some(({ verb }) => verb === 'calls save') ? 'saves again' : 'calls save');
    if (output.type === 'send') add(`sends ${labelOf(output.message)} to`, `${output.to}`);
    if (output.type !== 'event') continue;

    const { event } = output;
    if (event.type === 'apply') {
      add('applies', `${event.name === NO_OP ? 'a no-op' : event.name} at index ${event.index}`);
    } else if (event.type === 'reply') {
      add('answers', `${nameOf(event)}${event.value === null ? '' : ` with ${show(event.value)}`}`);
    }
  }

  const texts = clauses.map(({ verb, items }) => `${verb} ${LIST.format(items)}`.trim());
  return texts.length === 0 ? '' : ` ${after.id} ${LIST.format(texts)}.`;
}
