/** Runs the program of a code block, inside the sandbox. */
import { MAX_OUTPUT, type Main, type Program, type ProgramEvent } from '../messages.ts';
import { captureConsole } from './console.ts';
import { evaluate, reportFailures } from './evaluate.ts';
import { trackTimers } from './timers.ts';

export const main: Main<Program, ProgramEvent> = ({ send, load }) => {
  let isLastBlock = false;
  let lines = 0;
  let characters = 0;
  captureConsole((text, isError) => {
    // The page enforces the limits. This check keeps a fast loop from flooding it with messages until then.
    if (!isLastBlock || lines > MAX_OUTPUT.lines || characters > MAX_OUTPUT.characters) return;
    lines++;
    characters += text.length;
    send({ type: 'output', text: text.slice(0, MAX_OUTPUT.characters + 1), isError });
  });
  reportFailures(send);
  const timersEnded = trackTimers();

  return ({ blocks, isPartial }) => {
    const source = [...blocks.slice(0, -1), `;$showOutput();${blocks.at(-1)}`].join('\n');
    void evaluate(source, load, { $showOutput: () => (isLastBlock = true) }).then(async () => {
      if (!isPartial) await timersEnded(() => send({ type: 'waiting' }));
      send({ type: 'finished' });
    });
  };
};
