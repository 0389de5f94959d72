/** Renders an `@dsys/drawing` picture as DOM elements, with its styles. */
import type { Shape } from '@dsys/drawing';
import { type FunctionalComponent, h, type VNode } from 'vue';

/** Keyed shapes such as bars and rows keep their element, and therefore focus, across redraws. */
const keyOf = (shape: Shape): string | undefined => {
  const key = shape.attrs['data-bar'] ?? shape.attrs['data-event'];
  return key === undefined || key === null ? undefined : String(key);
};

function elementOf(shape: Shape): VNode {
  const key = keyOf(shape);
  return h(
    shape.tag,
    key === undefined ? shape.attrs : { ...shape.attrs, key },
    shape.children.map((child) => (typeof child === 'string' ? child : elementOf(child))),
  );
}

const Drawing: FunctionalComponent<{ shape: Shape; css: string }> = ({ shape, css }) => [
  h('style', css),
  elementOf(shape),
];
Drawing.props = ['shape', 'css'];

export default Drawing;
