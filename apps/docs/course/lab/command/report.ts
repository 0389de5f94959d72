/** A stage's verdict as text for a terminal. */
import {
  coverageOf,
  type Field,
  hasChanged,
  type Message,
  type NodeState,
  STAGE_TITLES,
  type Stage,
  type Step,
  sentAt,
  type Verdict,
} from '../model.ts';

export function reportOf(stage: Stage, verdict: Verdict, code: string): string {
  return linesOf(titleOf(stage), verdict, code).map(printable).join('\n');
}

/** Returns one line, for a stage that follows a failed one. */
export function summaryOf(stage: Stage, verdict: Verdict): string {
  if (verdict.type === 'passed') return `${titleOf(stage)}: passed.`;
  const property = verdict.type === 'counterexample' ? ` (${verdict.property})` : '';
  return `${titleOf(stage)}: failed${property}. --stage ${stage} prints the details.`;
}

const titleOf = (stage: Stage): string => `Stage ${stage}, ${STAGE_TITLES[stage]}`;

function linesOf(title: string, verdict: Verdict, code: string): string[] {
  if (verdict.type === 'passed') {
    return [
      `${title}: passed. ${coverageOf(verdict)}`,
      ...(verdict.advice?.split('\n') ?? []).map((line) => `  Advice: ${line}`),
    ];
  }

  const { line } = verdict;
  const place = line === null ? [] : [`Line ${line}: ${code.split('\n')[line - 1]?.trim().slice(0, 200) ?? ''}`];
  if (verdict.type === 'failure') return [`${title}: failed.`, verdict.text, ...place];

  const { property, statement, text, hint, steps } = verdict;
  return [
    `${title}: failed.`,
    '',
    ...steps.flatMap(stepLines),
    '',
    ...steps.at(-1)!.nodes.map(stateText),
    '',
    `Violated: ${property}. ${statement}`,
    text,
    ...place,
    ...(hint === null ? [] : [`Hint: ${hint}`]),
    '',
  ];
}

function stepLines(
  { text, node, received, sent, saved, output, nodes }: Step,
  index: number,
  steps: readonly Step[],
): string[] {
  const [before, after] = [steps[index - 1]?.nodes, nodes].map((all) => all?.find(({ id }) => id === node));
  const hasNewLog = after?.log && logText(after) !== logText(before!);
  const changed = after?.fields.filter((field) => hasChanged(field, before)) ?? [];
  const details = [
    ...(received === null ? [] : [`received, from event ${sentAt(steps, received)}: ${received.body}`]),
    ...output.map((line) => `printed by ${line}`),
    ...(saved === null ? [] : [`saved: ${saved}`]),
    // The other messages are printed when they arrive, and are irrelevant if they never do.
    ...(index === steps.length - 1 ? sentLines(sent) : []),
    ...(hasNewLog ? [`log of ${node}: ${logText(after)}`] : []),
    ...(changed.length > 0 ? [`changed on ${node}: ${fieldsText(changed)}`] : []),
  ];
  return [`${`${index}.`.padStart(4)} ${text}`, ...details.map((line) => `       ${line}`)];
}

/** Returns one line per distinct message. */
function sentLines(sent: readonly Message[]): string[] {
  return [...new Set(sent.map(({ body }) => body))].map((body) => {
    const receivers = sent.filter((message) => message.body === body).map(({ to }) => to);
    return `sent to ${receivers.join(', ')}: ${body}`;
  });
}

const logText = ({ log }: NodeState): string =>
  `[${(log ?? []).map(({ term, command }) => `${command} (term ${term})`).join(', ')}]`;

const fieldsText = (fields: readonly Field[]): string =>
  fields.map(({ name, value }) => `${name} = ${value}`).join(', ');

function stateText(node: NodeState): string {
  const { id, role, term, applied, log, fields } = node;
  if (role === 'down') return `${id}: down`;
  return [
    `${id}: ${role}, term ${term}`,
    ...(applied === 0 ? [] : [`has applied up to index ${applied}`]),
    ...(log === null ? [] : [`log ${logText(node)}`]),
    ...(fields.length === 0 ? [] : [fieldsText(fields)]),
  ].join(', ');
}

/** Escapes the control characters in the reader's text, which a terminal would obey. */
const printable = (line: string): string =>
  line
    .replace(/[^\P{Cc}\n]/gu, (character) => `\\x${character.charCodeAt(0).toString(16).padStart(2, '0')}`)
    .replaceAll('\n', '\n         ');
