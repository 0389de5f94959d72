/** Converts trace events into a space-time diagram. */
import type { Arrow, Diagram, Down, Row } from './sequence.ts';

/** An event as `@dsys/sim` writes it in its traces. */
export interface TracedEvent {
  readonly at: number;
  readonly node: string;
  readonly type: string;
  readonly peers: readonly string[];
  readonly text: string;
  readonly state: string | null;
  readonly clock: Readonly<Record<string, number>> | null;
}

/** The diagram, with lanes in the order of `nodes`, and the row in which an invariant was violated. */
export interface TraceDiagram {
  readonly diagram: Diagram;
  readonly nodes: readonly string[];
  readonly brokenAt: number | null;
}

/**
 * Draws one row per event. `nodes` defaults to the events' nodes in order of appearance. Vector clocks match each
 * receive to its send: the latest send to this node that has the same text and that the receiver's clock includes.
 */
export function diagramOfTrace(
  events: readonly TracedEvent[],
  nodes: readonly string[] = [...new Set(events.map(({ node }) => node))],
): TraceDiagram {
  const rows: Row[] = [];
  const sends: Send[] = [];
  const arrows: Arrow[] = [];
  const downs: Down[] = [];
  let brokenAt: number | null = null;

  events.forEach((each, i) => {
    const event = i + 1;
    rows.push({ event, node: each.node, mark: markOf(each), title: titleOf(each) });
    if (each.type === 'broken') brokenAt = event;

    if (each.type === 'send') {
      for (const to of each.peers) {
        sends.push({
          event,
          from: each.node,
          to,
          text: each.text,
          senderTime: each.clock?.[each.node] ?? 0,
          isDone: false,
        });
      }
    }

    if (each.type === 'receive' || each.type === 'lost') {
      const isLost = each.type === 'lost';
      const [from, to] = isLost ? [each.node, each.peers[0] ?? ''] : [each.peers[0] ?? '', each.node];
      const sending = sendingOf(sends, {
        from,
        to,
        text: each.text,
        seen: isLost ? null : (each.clock?.[from] ?? null),
      });

      if (sending !== undefined) {
        sending.isDone = true;
        arrows.push(arrowOf(sending, event, isLost));
      }
    }

    if (each.type === 'crash') downs.push({ node: each.node, from: event, to: null });
    if (each.type === 'start') {
      const at = downs.findLastIndex(({ node, to }) => node === each.node && to === null);
      if (at !== -1) downs[at] = { ...downs[at]!, to: event };
    }
  });

  const inFlight = sends
    .filter(({ isDone, to }) => !isDone && nodes.includes(to))
    .map((each) => arrowOf(each, null, false));
  return { diagram: { rows, arrows: [...arrows, ...inFlight], downs }, nodes, brokenAt };
}

interface Send {
  readonly event: number;
  readonly from: string;
  readonly to: string;
  readonly text: string;
  /** The sender's own vector clock entry at the time of sending. */
  readonly senderTime: number;
  isDone: boolean;
}

function sendingOf(
  sends: readonly Send[],
  { from, to, text, seen }: { from: string; to: string; text: string; seen: number | null },
): Send | undefined {
  const fits = sends.filter(
    (each) => each.from === from && each.to === to && each.text === text && (seen === null || each.senderTime <= seen),
  );
  // A duplicate may arrive after the original.
  return fits.findLast(({ isDone }) => !isDone) ?? fits.at(-1);
}

const arrowOf = ({ event, from, to, text }: Send, endedAt: number | null, isLost: boolean): Arrow => ({
  key: `${event}${to}${endedAt}`,
  from,
  to,
  sentAt: event,
  endedAt,
  isLost,
  label: cut(summarize(text), 24),
});

/** The label next to a dot, or null if an arrow already describes the event. */
function markOf({ type, text }: TracedEvent): string | null {
  if (type === 'send' || type === 'receive' || type === 'lost') return null;
  return cut(text === '' || type === 'broken' || type === 'mismatch' ? type : `${type} ${summarize(text)}`, 26);
}

/** A message without a custom description is JSON. Summarize it by its values. */
function summarize(text: string): string {
  if (!text.startsWith('{')) return text;
  try {
    const values = Object.values(JSON.parse(text) as object).flat();
    return values.map((each) => (typeof each === 'object' ? JSON.stringify(each) : String(each))).join(' ');
  } catch {
    return text;
  }
}

const cut = (text: string, maxLength: number): string =>
  text.length > maxLength ? `${text.slice(0, maxLength - 1)}…` : text;

function titleOf({ at, node, type, peers, text, state, clock }: TracedEvent): string {
  const words = [`${millis(at)} ms: ${node} ${type}`, peers.join(', '), text].filter((word) => word !== '').join(' ');
  const after = state === null ? '' : `; now ${state}`;
  const clocks =
    clock === null
      ? ''
      : `; clock ${Object.entries(clock)
          .map(([id, count]) => `${id}:${count}`)
          .join(' ')}`;
  return `${words}${after}${clocks}`;
}

const millis = (us: number): string => (us / 1_000).toFixed(3);
