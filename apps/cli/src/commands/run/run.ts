import { diagramOfTrace, htmlPage, type Section, sequenceShape } from '@dsys/drawing';
import { describeInvariant, transcript } from '@dsys/sim';
import { type Command, Option } from 'commander';
import { type CommandSpec, integerOption, makeCommand, type Outcome } from '../../shared/command.ts';
import type { Context } from '../../shared/context.ts';
import { EXIT } from '../../shared/exit.ts';
import { checkOutput } from '../../shared/file.ts';
import { checkHeap } from '../../shared/heap.ts';
import { htmlOption, writeHtml } from '../../shared/html.ts';
import { showLines } from '../../shared/key.ts';
import { Source } from '../../shared/source.ts';
import { count } from '../../shared/table.ts';
import { decodeUtf8 } from '../../shared/text.ts';
import { listActions } from './actions.ts';
import { readSavedTrace, type SavedTrace } from './saved-trace.ts';

interface Options {
  readonly html?: string;
  readonly clocks?: true;
  readonly last?: number;
}

const MAX_BYTES = 256 * 2 ** 20;
/** Maximum number of rows in a drawing. More would slow down the browser. */
const MAX_DRAWN = 1_500;
const WIDTH = 1_100;

/** `dsys trace`: shows runs of `@dsys/sim`. */
export function addTo(family: Command, context: Context, outcome: Outcome): void {
  makeCommand(family, runCommand, context, outcome);
}

const runCommand: CommandSpec<Options> = {
  name: 'trace',
  summary: 'show the events of a saved simulation run',
  description:
    'Reads a saved run, or a bare trace (the output of traceOf from @dsys/sim, as a JSON array or one event per line). Prints one ' +
    'event per line, or writes a space-time diagram to a file. If the run was saved without its trace, lists its actions. Nothing ' +
    'is replayed. Exit code: 0 all invariants held, 1 an invariant was violated, 3 invalid input.',
  operands: [['<file>', 'a saved run or trace; - for stdin']],
  options: [
    htmlOption('draw the run into this self-contained file'),
    new Option('--clocks', 'add vector clocks to the text'),
    integerOption(
      '--last <n>',
      `only the last events (a drawing has at most ${count(MAX_DRAWN)})`,
      1,
      Number.MAX_SAFE_INTEGER,
    ),
  ],
  json: 'one JSON object: kind "dsys-run", with its events, or its actions if it has no trace',
  examples: [
    ['dsys trace .sim/raft-4711.json', 'list the events'],
    ['dsys trace .sim/raft-4711.json --html run.html', 'draw the run into an HTML file'],
    ['dsys trace trace.ndjson --last 40 --clocks', 'the end of the run, with vector clocks'],
  ],
  async run(context, { html, clocks = false, last, json = false }, [path]) {
    await checkOutput(html, [path]);
    const source = new Source(context, path!);
    const { name } = source;
    const bytes = await source.whole(source.text(), MAX_BYTES);
    checkHeap(name, heapBytesOf(bytes, { printsAll: last === undefined && (json || html === undefined) }));
    const saved = readSavedTrace(decodeUtf8(bytes, name), name);
    if ('actions' in saved) return await listActions(context, saved, name, { html, last, json });

    const events = last === undefined ? saved.events : saved.events.slice(-last);
    const broken = saved.events.find(({ type }) => type === 'broken')?.text ?? null;
    const shown = events.map((event) => (event.type === 'broken' ? { ...event, text: described(event.text) } : event));

    if (html !== undefined) {
      await writeHtml(
        context,
        html,
        htmlPage({ title: titleOf(saved, name), sections: [sectionOf(shown, saved, broken)] }),
      );
    }

    if (json) {
      await context.writeJson({ kind: 'dsys-run', version: 1, file: name, ...saved, events, broken });
    } else if (html === undefined) {
      await context.write(showLines(transcript(shown, { clocks })));
    }
    return broken === null ? EXIT.ok : EXIT.finding;
  },
};

/** Heap per byte and per value of a file, to parse it and to also print all of it. Measured on 100,000 events, plus a margin. */
const PARSED_BYTES = { byte: 3, value: 50 };
const PRINTED_BYTES = { byte: 6, value: 130 };

/** Estimates the heap that a file needs. Commas separate its values. */
function heapBytesOf(bytes: Uint8Array, { printsAll }: { readonly printsAll: boolean }): number {
  let values = 1;
  for (let i = 0; i < bytes.length; i++) if (bytes[i] === 0x2c) values++;

  const { byte, value } = printsAll ? PRINTED_BYTES : PARSED_BYTES;
  return bytes.length * byte + values * value;
}

/** Rewrites the text of a violation, `invariant: detail`, for display. `--json` keeps the saved text. */
const described = (text: string): string => text.replace(/^[^:]*/, (invariant) => describeInvariant(invariant));

function titleOf({ system, seed }: SavedTrace, name: string): string {
  if (system === null) return `A run: ${name}`;
  return seed === null ? `A run of ${system}` : `A run of ${system}, seed ${seed}`;
}

function sectionOf(events: SavedTrace['events'], saved: SavedTrace, broken: string | null): Section {
  const shown = events.slice(-MAX_DRAWN);
  const { diagram, nodes, brokenAt } = diagramOfTrace(shown, [...new Set(saved.events.map(({ node }) => node))]);
  const all = saved.events.length;
  const mismatch = saved.events.find(({ type }) => type === 'mismatch');
  const extent =
    shown.length === all ? `${count(all)} events.` : `The last ${count(shown.length)} of ${count(all)} events.`;

  return {
    title: broken === null ? 'Every invariant held' : 'An invariant is violated',
    tone: broken === null ? 'holds' : 'broken',
    sentences: [
      broken === null ? 'This run violated no invariant.' : described(broken),
      ...(mismatch === undefined ? [] : [`This trace is not the recorded run: ${mismatch.text}.`]),
      `${extent} Time goes down; each lane is a node, and each arrow is a message.`,
    ],
    picture: sequenceShape(diagram, { nodes, at: shown.length, room: WIDTH, brokenAt, rowsTakeFocus: true }),
    alt: 'Space-time diagram',
    hint: 'Point at a row, or use Tab and the arrow keys, to read what happened, and the vector clock.',
    text: transcript(shown, { clocks: true }),
  };
}
