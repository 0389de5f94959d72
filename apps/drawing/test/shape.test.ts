import { register } from '@dsys/check';
import { describe, expect, test } from 'vitest';
import {
  type Diagram,
  htmlPage,
  layOut,
  placeAt,
  type Shape,
  sequenceShape,
  shape,
  shapeText,
  timeLineShape,
} from '../src/index.ts';
import { drawn, event } from './history.ts';

const hostile = '<script>alert("1")</script>&\u0000';

/** Every text in a picture. */
const texts = ({ children }: Shape): string[] =>
  children.flatMap((child) => (typeof child === 'string' ? [child] : texts(child)));

test('escapes text in elements and attributes', () => {
  expect(shapeText(shape('text', { title: hostile, hidden: false, x: 1.26 }, [hostile]))).toBe(
    '<text title="&lt;script&gt;alert(&quot;1&quot;)&lt;/script&gt;&amp;\ufffd" x="1.3">&lt;script&gt;alert(&quot;1&quot;)&lt;/script&gt;&amp;\ufffd</text>',
  );
});

describe('a time line', () => {
  const timeLine = drawn([event(1, 'invoke', 'write', hostile), event(1, 'ok', 'write')], register);

  test('fills the available width, and grows if a unit would be too small to click', () => {
    expect(layOut({ ...timeLine, horizon: 20 }, 1_000).width).toBe(1_000);
    expect(layOut({ ...timeLine, horizon: 100 }, 300, 20).unit).toBe(20);
  });

  test('maps coordinates back to time and lane', () => {
    const layout = layOut({ ...timeLine, horizon: 20 }, 1_000);
    const { time, lane } = placeAt(layout, layout.left + 3 * layout.unit, 8 + 54 * 1.5);
    expect(time).toBeCloseTo(3);
    expect(lane).toBeCloseTo(1.5);
  });

  test('has a text description', () => {
    const text = shapeText(timeLineShape(timeLine, layOut(timeLine, 600)));
    expect(text).toContain('takes effect as number 1');
    expect(text).not.toContain('<script');
  });
});

describe('a space-time diagram', () => {
  const diagram: Diagram = {
    rows: [
      { event: 1, node: 'a', mark: 'times out' },
      { event: 2, node: 'b', mark: null },
      { event: 3, node: null, mark: null },
    ],
    arrows: [
      { key: '1', from: 'a', to: 'b', sentAt: 1, endedAt: 2, isLost: false, label: 'ask' },
      { key: '2', from: 'b', to: 'a', sentAt: 2, endedAt: 3, isLost: true, label: 'vote' },
      { key: '3', from: 'b', to: 'b', sentAt: 2, endedAt: null, isLost: false, label: 'self' },
    ],
    downs: [{ node: 'b', from: 3, to: null }],
  };

  test('has one lane per node, one row per event and a start row', () => {
    const drawing = sequenceShape(diagram, { nodes: ['a', 'b'], at: 2, room: 600 });
    const rows = drawing.children.filter((child) => typeof child !== 'string' && child.attrs['class'] === 'row');
    expect(rows).toHaveLength(4);
    expect(texts(drawing)).toEqual(
      expect.arrayContaining(['a', 'b', 'ask', 'vote', 'self', '×', 'times out', 'start']),
    );
  });

  test('gives each lane the colour that its node has elsewhere', () => {
    const drawing = sequenceShape(diagram, { nodes: ['a', 'b'], colours: [0, 4], at: 2, room: 600 });
    const lanes = drawing.children.flatMap((child) =>
      typeof child !== 'string' && child.attrs['class'] === 'lane' ? [child.attrs['style']] : [],
    );
    expect(lanes).toEqual(['stroke: var(--node-0)', 'stroke: var(--node-4)']);
  });

  test('is self-contained as a file, with no URLs and no network access', () => {
    const picture = sequenceShape(diagram, { nodes: ['a', 'b'], at: 3, room: 600, rowsTakeFocus: true });
    const section = {
      title: hostile,
      tone: 'broken',
      sentences: [hostile],
      picture,
      alt: 'a run',
      hint: '',
      text: hostile,
    };
    const page = htmlPage({ title: hostile, sections: [section as never] });
    expect(page).toContain("default-src 'none'");
    expect(page).not.toMatch(/https?:|src=|@import|url\((?!#)/);
    expect(page.match(/<script/g)).toHaveLength(1);
  });
});
