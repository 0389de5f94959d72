/**
 * Bypasses Vue's template compiler for generated pages, which contain no components. The compiler would parse each
 * page twice, for the browser and for the server, only to turn it back into a string of HTML.
 */
import type { Plugin } from 'vitepress';
import { GENERATED_FOLDERS } from '../build/generated-folders.ts';
import { DOCS_FOLDER } from '../build/paths.ts';

/** The files that this plugin compiles, and that Vue's plugin must exclude. */
export const STATIC_PAGES = new RegExp(`/${DOCS_FOLDER}/(${GENERATED_FOLDERS.join('|')})/.*\\.md$`);

/** The single-file component that VitePress makes of a page without scripts or styles. */
const COMPONENT = /^<script\s*>\n(export const __pageData = .*)\n.*<\/script>\n<template>([\s\S]*)<\/template>$/;

export const staticPages: Plugin = {
  name: 'static-pages',
  transform: {
    filter: { id: STATIC_PAGES },
    handler(component, file) {
      const [, pageData, html] = COMPONENT.exec(component) ?? [];
      if (html === undefined) throw new Error(`${file} is not static HTML; remove the script or style from its source`);
      // VitePress finds this call by its name, and omits the HTML from the script of a page's first load.
      const code = `import { createStaticVNode } from 'vue';
${pageData}
export default { render: () => createStaticVNode(${JSON.stringify(html)}, 1) };`;
      return { code, map: null };
    },
  },
};
