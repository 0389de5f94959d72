/** The lines that do with the package what the demo just did. */
import { type State, wordOf } from './state.ts';

/** A program that runs the war that is shown. */
export function codeFor(state: State): string {
  const { nodes, order, traitors, means, withstands } = state;
  const protocol = means === 'spoken' ? 'oralMessages' : 'signedMessages';
  const words = traitors.map((from) => {
    const orders = Array.from({ length: nodes }, (_, to) => (to === 0 ? "''" : `'${wordOf(state, from, to)}'`));
    return `  ${from}: [${orders.join(', ')}],`;
  });
  // With more generals and rounds `exploreAll` refuses, or takes a minute.
  const isCountable = withstands === 1 || nodes <= 5;
  const all = [
    '',
    '// And all wars with as many traitors:',
    `console.log(exploreAll(protocol, { nodes: ${nodes}, traitors: ${traitors.length} }));`,
  ];
  return [
    `import { ${isCountable ? 'exploreAll, ' : ''}${protocol}, run } from '@dsys/generals';`,
    '',
    `const protocol = ${protocol}({ traitors: ${withstands} });`,
    '// The words of each traitor to each general.',
    'const words = {',
    ...words,
    '};',
    'const war = run(protocol, {',
    `  nodes: ${nodes}, input: '${order}', traitors: [${traitors.join(', ')}],`,
    '  strategy: ({ choices, from, to }) =>',
    '    choices.flatMap((versions) => versions.filter((message) => message?.order === words[from][to])),',
    '});',
    'console.log(war.decisions, war.agreement, war.validity);',
    ...(isCountable ? all : []),
  ].join('\n');
}
