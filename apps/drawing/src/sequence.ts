/**
 * Draws a run as a space-time diagram (Lamport, 1978), with one lane per node, one row per event and one arrow per
 * message. Time flows downward.
 *
 *                n1        n2
 *         1      ●──req──╮              n1 sends
 *         2              ╰►●            n2 receives
 */
import { type Shape, shape } from './shape.ts';

/** One row, and the event in it. */
export interface Row {
  /** Event number, starting at 1. */
  readonly event: number;
  /** Null for network events, such as a lost message or a cut link. */
  readonly node: string | null;
  /** Label next to the dot, such as `times out` or `crashes`. Null if an arrow already describes the event. */
  readonly mark: string | null;
  /** One-sentence description of the event. */
  readonly title?: string;
}

/** A message, from the row in which it was sent to the row in which it was delivered or lost. */
export interface Arrow {
  readonly key: string;
  readonly from: string;
  readonly to: string;
  readonly sentAt: number;
  /** Null while the message is in flight. */
  readonly endedAt: number | null;
  readonly isLost: boolean;
  readonly label: string;
}

/** Rows in which a node is down, `from..to`; `to` is null when it still is. */
export interface Down {
  readonly node: string;
  readonly from: number;
  readonly to: number | null;
}

export interface Diagram {
  readonly rows: readonly Row[];
  readonly arrows: readonly Arrow[];
  readonly downs: readonly Down[];
}

/** Display options. */
export interface SequenceOptions {
  readonly nodes: readonly string[];
  /** Colour index of each node. Defaults to the node's position. */
  readonly colours?: readonly number[];
  /** The current event. Later events are dimmed. */
  readonly at: number;
  /** Total width available for the lanes, in pixels. */
  readonly room: number;
  /** The row in which an invariant was violated. */
  readonly brokenAt?: number | null;
  /** Makes each row focusable, for a standalone page without playback controls. */
  readonly rowsTakeFocus?: boolean;
}

const ROW = 30;
const TOP = 44;
const LEFT = 54;
/** Number of rows that fit in a window. */
const LONG = 18;
/** Approximate character width, in pixels. */
const CHARACTER_WIDTH = 6.6;
const LABEL_HEIGHT = 13;
/** The height of a dot in its lane. */
const DOT = 13;
/** Candidate label positions as fractions of the arrow's length, best first. */
const SHARES = [0.38, 0.55, 0.7, 0.25, 0.85, 0.48, 0.62] as const;
/** Candidate baseline offsets for a label: above or below the arrow. */
const OFFSETS = [-4, 13] as const;

/** The picture. Rows carry `data-event`, 0 for the start. */
export function sequenceShape(
  { rows, arrows, downs }: Diagram,
  { nodes, colours = [...nodes.keys()], at, room, brokenAt = null, rowsTakeFocus = false }: SequenceOptions,
): Shape {
  const gap = Math.max(92, Math.min(240, (room - LEFT - 20) / Math.max(1, nodes.length)));
  const laneX = new Map(nodes.map((id, i) => [id, LEFT + gap / 2 + i * gap]));
  const x = (node: string): number => laneX.get(node) ?? LEFT;
  const y = (event: number): number => TOP + event * ROW;
  const length = rows.length;
  const width = LEFT + gap * (nodes.length - 0.5) + 60;

  // In a long diagram the lane headers scroll out of view, so repeat them at the bottom.
  const isLong = length > LONG;
  const height = TOP + ROW * (length + 1) + (isLong ? 34 : 12);
  const later = (event: number): string => (event > at ? ' later' : '');

  /** Places a mark left of its dot, or right if it does not fit. Network events go in the first gap between lanes. */
  const markPosition = (node: string | null, mark: string): { x: number; 'text-anchor': string } => {
    if (node === null) return { x: LEFT, 'text-anchor': 'start' };
    const fits = x(node) - 10 - mark.length * CHARACTER_WIDTH > LEFT - 14;
    return fits ? { x: x(node) - 10, 'text-anchor': 'end' } : { x: x(node) + 10, 'text-anchor': 'start' };
  };

  /** Centres and widths of the text placed so far, which later labels must avoid. */
  const taken: { readonly x: number; readonly y: number; readonly width: number }[] = rows.flatMap(
    ({ event, node, mark }) => {
      const dot = node === null ? [] : [{ x: x(node), y: y(event) + 4, width: DOT }];
      if (mark === null) return dot;
      const width = mark.length * CHARACTER_WIDTH;
      const { x: edge, 'text-anchor': anchor } = markPosition(node, mark);
      return [...dot, { x: edge + (anchor === 'end' ? -width : width) / 2, y: y(event) + 4, width }];
    },
  );

  /** Returns the first candidate position that overlaps no other text, or null if there is none. */
  const free = (
    places: readonly (readonly [x: number, y: number])[],
    label: string,
  ): readonly [number, number] | null => {
    const width = label.length * CHARACTER_WIDTH * 0.9;
    const place =
      places.find(([px, py]) =>
        taken.every((each) => Math.abs(each.x - px) * 2 > each.width + width || Math.abs(each.y - py) > LABEL_HEIGHT),
      ) ?? null;
    if (place === null) return null;
    taken.push({ x: place[0], y: place[1], width });
    return place;
  };

  const arrowShape = (arrow: Arrow): Shape => {
    const end = arrow.endedAt ?? length + 0.6;
    const [x1, x2, y1] = [x(arrow.from), x(arrow.to), y(arrow.sentAt)];
    const share = arrow.isLost ? 0.6 : arrow.endedAt === null ? 0.5 : 1;
    const [tipX, tipY] = [x1 + (x2 - x1) * share, y1 + (y(end) - y1) * share];
    const inFlight = arrow.endedAt === null ? ' flying' : '';

    // A node's message to itself goes out of its lane and comes back.
    const isSelf = arrow.from === arrow.to;
    const label = isSelf
      ? [x1 + 26, y1 + (tipY - y1) / 2]
      : free(
          OFFSETS.flatMap((offset) =>
            SHARES.map((each) => [x1 + (tipX - x1) * each, y1 + (tipY - y1) * each + offset] as const),
          ),
          arrow.label,
        );

    const d = isSelf
      ? `M${x1} ${y1}C${x1 + 30} ${y1 + 8} ${x1 + 30} ${tipY - 8} ${x1} ${tipY}`
      : `M${x1} ${y1}L${tipX} ${tipY}`;
    return shape(
      'g',
      { class: `seq-arrow${arrow.isLost ? ' lost' : inFlight}${later(arrow.endedAt ?? arrow.sentAt)}` },
      [
        shape('path', { d, 'marker-end': arrow.endedAt !== null && !arrow.isLost ? 'url(#seq-tip)' : null }),
        arrow.isLost ? shape('text', { class: 'x', x: tipX, y: tipY + 5 }, ['×']) : null,
        label === null
          ? null
          : shape('text', { x: label[0]!, y: label[1]!, 'text-anchor': isSelf ? 'start' : 'middle' }, [arrow.label]),
        shape('title', {}, [`${arrow.label}, from ${arrow.from} to ${arrow.to}`]),
      ],
    );
  };

  return shape('svg', { class: 'seq', viewBox: `0 0 ${width} ${height}`, width, height }, [
    shape('defs', {}, [
      shape(
        'marker',
        { id: 'seq-tip', viewBox: '0 0 8 8', refX: 7, refY: 4, markerWidth: 7, markerHeight: 7, orient: 'auto' },
        [shape('path', { d: 'M0 0l8 4l-8 4z' })],
      ),
    ]),
    shape('rect', { class: 'now', x: 0, y: y(at) - ROW / 2, width, height: ROW }),
    brokenAt === null ? null : shape('rect', { class: 'wrong', x: 0, y: y(brokenAt) - ROW / 2, width, height: ROW }),
    ...nodes.flatMap((id, i) => [
      shape('line', {
        class: 'lane',
        x1: x(id),
        x2: x(id),
        y1: TOP - 12,
        y2: isLong ? height - 24 : height,
        style: `stroke: var(--node-${colours[i]! % 10})`,
      }),
      shape('text', { class: 'head', x: x(id), y: 20 }, [id]),
      isLong ? shape('text', { class: 'head', x: x(id), y: height - 8 }, [id]) : null,
    ]),
    ...downs.map(({ node, from, to }) =>
      shape('rect', { class: 'down', x: x(node) - 6, width: 12, y: y(from), height: y(to ?? length + 0.6) - y(from) }),
    ),
    ...arrows.map(arrowShape),
    ...rows.map(({ event, node, mark }) =>
      shape('g', { class: `seq-happened${later(event)}` }, [
        node === null ? null : shape('circle', { class: 'dot', cx: x(node), cy: y(event), r: 4.5 }),
        mark === null ? null : shape('text', { class: 'mark', ...markPosition(node, mark), y: y(event) + 4 }, [mark]),
      ]),
    ),
    ...[null, ...rows].map((row, event) =>
      shape(
        'g',
        {
          class: 'row',
          'data-event': event,
          'data-say': row?.title ?? null,
          ...(rowsTakeFocus && {
            tabindex: event === at ? '0' : '-1',
            role: 'button',
            'aria-label': `${event === 0 ? 'The start' : `Event ${event}`}: ${row?.title ?? ''}`,
          }),
        },
        [
          shape('rect', { x: 0, y: y(event) - ROW / 2, width, height: ROW }),
          shape('text', { x: 8, y: y(event) + 4 }, [event === 0 ? 'start' : String(event)]),
        ],
      ),
    ),
  ]);
}
