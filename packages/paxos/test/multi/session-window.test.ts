/** Sessions at the limit of their response window. */
import { withSessions } from '@dsys/core/sessions';
import { expect, test } from 'vitest';
import { bytesOf, Cluster, textOf } from './running.ts';

test('a command rejected by a full session window is applied on retry once earlier commands complete', async () => {
  const words: string[] = [];
  const stateMachine = withSessions(
    {
      apply: (entries) => entries.map(({ bytes }) => bytesOf(`${words.push(textOf(bytes))}`)),
      async *snapshot() {
        yield* [];
      },
      restore: () => Promise.resolve(),
    },
    { maxUnanswered: 2 },
  );
  const cluster = new Cluster(['n1']);
  const node = await cluster.start('bootstrap', 'n1', { stateMachine });
  await cluster.leader();
  const opened = await cluster.during(node.openSession());
  if (opened.outcome !== 'opened') throw new Error(opened.outcome);
  const { session } = opened;
  const commands = ['a', 'b', 'c'].map((word) => session.command(bytesOf(word)).bytes);
  const results = await cluster.during(Promise.all(commands.map((command) => node.propose(command, { session }))));
  expect(results.map(({ outcome }) => outcome)).toEqual(['applied', 'applied', 'too-many-unanswered']);
  expect((await cluster.during(node.propose(commands[2]!, { session }))).outcome).toBe('applied');
  expect(words).toEqual(['a', 'b', 'c']);
  await cluster.close();
});
