import { runInNewContext } from 'node:vm';
import { memoryNetwork } from '@dsys/transport';
import { expect, test } from 'vitest';
import { codeOf } from '../demos/tabs/code.ts';
import { deliveryDemo as demo, outcomeOf, type State } from '../demos/tabs/delivery.ts';

const play = (actions: string): State => actions.split(' ').map(demo.readAction).reduce(demo.step, demo.start(null));

test.each([
  ['send send deliver', 'arrived waiting', [], 'B receives frame 1'],
  ['send send cut', 'lost lost', ['lost'], 'the 2 queued frames are lost'],
  ['cut send', 'lost', ['lost'], 'send() still returns “queued”'],
  ['send cut reconnect', 'lost', ['lost'], 'not resent'],
  ['send cut reconnect send deliver', 'lost arrived', ['lost', 'gap'], 'B receives frame 2'],
  ['send send send send send', 'waiting waiting waiting waiting refused', ['full'], 'no room for frame 5'],
])('after %s, the frames are %s', (actions, outcomes, goals, sentence) => {
  const after = play(actions);
  const step = [play(after.actions.slice(0, -1).join(' ')), after.actions.at(-1)!, after] as const;
  expect(after.results.map((_, i) => outcomeOf(after, i + 1)).join(' ')).toBe(outcomes);
  expect(demo.goals.filter((goal) => goal.reachedBy(...step)).map(({ id }) => id)).toEqual(goals);
  expect(demo.narrate(...step)).toContain(sentence);
});

test('delivering from an empty queue, and an unknown step in a link, are refused', () => {
  expect(() => play('deliver')).toThrow('The queue is empty');
  expect(() => play('explode')).toThrow(RangeError);
});

test('the displayed program prints the frames that B received', () => {
  const printed: number[] = [];
  const code = codeOf(play('send send deliver cut reconnect send send deliver')).replace(/^import .*/, '');
  runInNewContext(code, { memoryNetwork, console: { log: (frame: number) => printed.push(frame) } });
  expect(printed).toEqual([1, 3]);
});
