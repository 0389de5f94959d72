/** A code block that the reader runs or edits. */
import { codeOf, Editor } from './editor.ts';
import { element } from './element.ts';
import { type Failure, MAX_OUTPUT, type Program, type ProgramEvent } from './messages.ts';
import { Sandbox } from './sandbox.ts';

/** After this time, the status explains what a program may be waiting for. */
const SLOW_MS = 3_000;
const SLOW_PROGRAM = 'Still running. If the code has an endless loop, press Stop.';
const SLOW_CLUSTER =
  'Still running. If too many members are down, there is no quorum: a call then waits for a restart, or times out after 30 s.';

export class CodeBlock {
  readonly editor: Editor;
  private readonly bar: HTMLElement;
  private readonly programBars: readonly HTMLElement[];
  private readonly output = element('div', 'run-output');
  private slowTimer: ReturnType<typeof setTimeout> | undefined;
  private sandbox: Sandbox<Program, ProgramEvent> | null = null;
  private printed = { lines: 0, characters: 0 };

  /** @param programBars - The bars of all blocks of the program, including this one. */
  constructor(bar: HTMLElement, programBars: readonly HTMLElement[]) {
    const id = bar.dataset['block']!;
    this.bar = bar;
    this.programBars = programBars;
    this.editor = new Editor({
      id,
      bar,
      program: () => ({ blocks: this.blocks(), fields: { block: id } }),
      onRun: () => this.run(),
      onReset: () => this.clear(),
    });
    Object.assign(this.output, { role: 'log', ariaLabel: 'Output', tabIndex: 0 });
  }

  runOrStop(): void {
    if (this.sandbox === null) this.run();
    else this.stop('Stopped.');
  }

  showFromLink(code: string): void {
    this.clear();
    this.editor.showFromLink(code);
  }

  dispose(): void {
    this.clear();
    this.editor.dispose();
  }

  private clear(): void {
    this.stop('');
    this.output.remove();
  }

  /** Returns the program's code up to and including this block. */
  private blocks(): string[] {
    return this.programBars.slice(0, this.programBars.indexOf(this.bar) + 1).map((bar) => codeOf(bar).textContent);
  }

  private run(): void {
    this.stop('');
    const blocks = this.blocks();
    this.printed = { lines: 0, characters: 0 };
    this.output.replaceChildren();
    this.bar.after(this.output);
    this.labelRunButton('Stop');
    this.editor.setStatus(blocks.length > 1 ? 'Running, after the blocks above …' : 'Running …');
    this.sandbox = new Sandbox('program', blocks.join('\n'), (event) => this.onEvent(event, blocks));
    this.sandbox.send({ blocks, isPartial: blocks.length < this.programBars.length });

    const hasFaults = blocks.some((code) => /\.(?:crash|partition|wipe)\(/.test(code));
    this.slowTimer = setTimeout(() => this.editor.setStatus(hasFaults ? SLOW_CLUSTER : SLOW_PROGRAM), SLOW_MS);
  }

  private onEvent(event: ProgramEvent, blocks: readonly string[]): void {
    switch (event.type) {
      case 'output':
        return this.print(String(event.text), event.isError);
      case 'waiting':
        clearTimeout(this.slowTimer);
        return this.editor.setStatus('Still running, because a timer or a cluster is open.');
      case 'failure':
        this.print(`${event.text}${placeOf(event, blocks)}`, true);
        return this.stop('Failed.');
      case 'finished':
        return this.stop(this.printed.lines > 0 ? 'Finished.' : 'Finished without output.');
    }
  }

  private print(text: string, isError: boolean): void {
    const { printed } = this;
    const lines = text
      .slice(0, MAX_OUTPUT.characters - printed.characters)
      .split('\n', MAX_OUTPUT.lines - printed.lines);
    const shown = lines.join('\n');
    printed.lines += lines.length;
    printed.characters += shown.length;
    if (lines.length > 0) this.output.append(element('div', isError ? 'run-error' : '', `${shown}\n`));
    if (lines.length === 0 || shown !== text) this.stop('Stopped, because the output is too long.');
  }

  private stop(status: string): void {
    clearTimeout(this.slowTimer);
    this.sandbox?.close();
    this.sandbox = null;
    this.labelRunButton('Run');
    this.editor.setStatus(status);
    if (this.output.lastElementChild?.matches('.run-error')) this.output.scrollTop = this.output.scrollHeight;
  }

  private labelRunButton(text: string): void {
    this.bar.querySelector('[data-action=run]')!.textContent = text;
  }
}

/** Quotes the line of a failure, with its number within its own block. */
function placeOf({ line }: Failure, blocks: readonly string[]): string {
  const places = blocks.flatMap((block, i) => {
    const where = i < blocks.length - 1 ? ' of an earlier block' : '';
    return block.split('\n').map((text, index) => `\n    at line ${index + 1}${where}: ${text.trim()}`);
  });
  return line === null ? '' : (places[line - 1] ?? '');
}
