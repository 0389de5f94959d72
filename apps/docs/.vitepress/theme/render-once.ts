/** Reuses the server-rendered HTML of navigation that many pages share; see `../shared-navigation.ts`. */
import { type DefaultTheme, useRoute } from 'vitepress';
import type { Component, ComponentInternalInstance } from 'vue';
import { ssrRenderComponent } from 'vue/server-renderer';

type Props = Record<string, unknown>;
/** `ids[1]` is the counter of Vue's `useId`, which must advance as it will in the browser. */
type Instance = ComponentInternalInstance & { ids: [string, number] };

/** The navigation bar is the same on all pages of one generated folder. The changelog has its own item in it. */
export function VPNav(original: Component): Component {
  return renderOnce(original, (page) => /^(reference|source)\/(?!changelog)/.exec(page)?.[0] ?? page);
}

/** A sidebar item is the same on all pages to which it does not link. */
export function VPSidebarItem(original: Component): Component {
  return renderOnce(original, (page, props) => {
    const path = (link: string): string => link.replace(/^\/|(index)?\.(md|html)$|#.*/g, '');
    const isActive = ({ link, items = [] }: DefaultTheme.SidebarItem): boolean =>
      (link !== undefined && path(link) === path(page)) || items.some(isActive);
    return JSON.stringify([props, isActive(props['item'] as DefaultTheme.SidebarItem) && page]);
  });
}

function renderOnce(original: Component, keyOf: (page: string, props: Props) => string): Component {
  const cache = new Map<string, { html: unknown; usedIds: number }>();
  return {
    setup: () => ({ page: useRoute().data.relativePath }),
    ssrRender({ page }: { page: string }, push: (html: unknown) => void, instance: Instance, props: Props = {}) {
      const key = keyOf(page, props);
      const firstId = instance.ids[1];
      if (!cache.has(key)) {
        const html = ssrRenderComponent(original, props, instance.vnode.children as never, instance);
        cache.set(key, { html, usedIds: instance.ids[1] - firstId });
      }
      const { html, usedIds } = cache.get(key)!;
      instance.ids[1] = firstId + usedIds;
      push(html);
    },
  };
}
