/** The compiler's messages for ordinary mistakes in a call of `replicate()`. */
import { fileURLToPath } from 'node:url';
import ts from 'typescript';
import { expect, test } from 'vitest';

/** Most of a message is the compiler's rendering of the argument's type. */
const MAX_MESSAGE_LENGTH = 900;

const programFor = (protocol: string) => `
  import { replicate } from '@dsys/${protocol}/service';
  const db = await replicate({
    name: 'counter', id: 'n1', dir: 'data', members: { n1: 'a.example:7000' },
    state: { count: 0 },
    commands: { add: (state, n: number) => (state.count += n) },
  });
  await db.call.add(1);`;

const MISTAKES = [
  ["id: 'n1',", '', "Property 'id' is missing"],
  ["dir: 'data',", '', "Property 'dir' is missing"],
  ['dir:', "secrets: 'x', dir:", "Did you mean to write 'secret'?"],
  ['add:', 'add: async', 'commands must not be async'],
  // The other options are valid, so they must cause no second error.
  [
    'commands:',
    'create: undefined, nodeOptions: { electionTimeoutMs: 1_500 }, queries: { time() { return this.now; } }, commands:',
    'a query has no this',
  ],
] as const;

const cases = ['raft', 'paxos'].flatMap((protocol) =>
  MISTAKES.map(([from, to, message], i) => ({
    protocol,
    message,
    path: fileURLToPath(new URL(`${protocol}-${i}.mts`, import.meta.url)).replaceAll('\\', '/'),
    text: programFor(protocol).replace(from, to),
  })),
);

const options = {
  strict: true,
  exactOptionalPropertyTypes: true,
  module: ts.ModuleKind.NodeNext,
  types: ['node'],
  customConditions: ['@dsys/source'],
};
const host = ts.createCompilerHost(options);
host.readFile = (file) => cases.find(({ path }) => path === file)?.text ?? ts.sys.readFile(file);
const program = ts.createProgram({ rootNames: cases.map(({ path }) => path), options, host });

test.each(cases)('on $protocol, the only error says $message', ({ path, message }) => {
  const errors = program
    .getSemanticDiagnostics(program.getSourceFile(path))
    .map(({ messageText }) => ts.flattenDiagnosticMessageText(messageText, '\n'));
  expect(errors).toEqual([expect.stringContaining(message)]);
  expect(errors[0]).not.toContain('overload');
  expect(errors[0]!.length).toBeLessThan(MAX_MESSAGE_LENGTH);
});
