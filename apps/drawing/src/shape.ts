/**
 * A picture as a plain-data tree of SVG elements. It is independent of the renderer: the site turns it into DOM
 * elements, and the CLI into text.
 */

/** One element. Attributes that are null or false are left out; text among the children is escaped where it is written. */
export interface Shape {
  readonly tag: string;
  readonly attrs: Readonly<Record<string, Attribute>>;
  readonly children: readonly (Shape | string)[];
}

export type Attribute = string | number | boolean | null;

/** Creates an element. Numbers are rounded to a tenth of a pixel. */
export function shape(
  tag: string,
  attrs: Readonly<Record<string, Attribute>> = {},
  children: readonly (Shape | string | null)[] = [],
): Shape {
  const kept = Object.entries(attrs).flatMap(([name, value]): [string, Attribute][] => {
    if (value === null || value === false) return [];
    return [[name, typeof value === 'number' ? Math.round(value * 10) / 10 : value]];
  });
  return { tag, attrs: Object.fromEntries(kept), children: children.filter((child) => child !== null) };
}

/** Serializes the tree as HTML or SVG markup. */
export function shapeText({ tag, attrs, children }: Shape): string {
  const written = Object.entries(attrs).map(([name, value]) =>
    value === true ? ` ${name}=""` : ` ${name}="${escaped(String(value))}"`,
  );
  const inner = children.map((child) => (typeof child === 'string' ? escaped(child) : shapeText(child))).join('');
  return `<${tag}${written.join('')}>${inner}</${tag}>`;
}

/** Escapes text for an element or attribute. Characters that are invalid in XML become boxes. */
export function escaped(text: string): string {
  return text
    .replace(/[\u0000-\u0008\u000b\u000c\u000e-\u001f\ufffe\uffff]/g, '\ufffd')
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;')
    .replaceAll('"', '&quot;');
}
