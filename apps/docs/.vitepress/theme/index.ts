/** The theme: VitePress's own, without its fonts, in our type and colours, with a landing page and pages for demos. */
import type { Theme } from 'vitepress';
import DefaultTheme from 'vitepress/theme-without-fonts';
import { markRaw, toRaw } from 'vue';
import { isGenerated } from '../../build/generated-folders.ts';
import WidgetFigure from '../../demos/widgets/WidgetFigure.vue';
import { useCodeBlocks } from '../../runner/buttons.ts';
import DemoPage from './components/DemoPage.vue';
import Landing from './components/Landing.vue';
import { loadMetadataFor } from './generated-pages.ts';
import './style/fonts.css';
import './style/tokens.css';
import './style/site.css';
import './style/reference.css';
import './style/tables.css';
import './style/landing.css';
import '../../demos/kit/kit.css';
import '../../runner/runner.css';

/** VitePress fails to start if it cannot decode the URL fragment, so remove “%” from a malformed link. */
function repairFragment(): void {
  try {
    decodeURIComponent(location.hash);
  } catch {
    history.replaceState(history.state, '', location.hash.replaceAll('%', ''));
  }
}

/** The first build does not include the generated pages. The server reports their build status. */
function askForReference(to: string): boolean {
  if (!isGenerated(new URL(to, location.href).pathname)) return true;
  location.assign(to);
  return false;
}

const theme: Theme = {
  extends: DefaultTheme,
  setup() {
    if (!import.meta.env.SSR) useCodeBlocks();
  },
  enhanceApp({ app, router, siteData }) {
    // The default theme watches all sidebars deeply, once per rendered page, which would take a fifth of the build time.
    const sidebars = markRaw(toRaw(siteData.value).themeConfig.sidebar);
    router.onBeforePageLoad = (to) => loadMetadataFor(to, sidebars);
    if (!import.meta.env.SSR) {
      repairFragment();
      if (import.meta.env['VITE_FIRST_PAGES']) router.onBeforeRouteChange = askForReference;
    }
    app.component('WidgetFigure', WidgetFigure);
    // Layouts that a page asks for by name in its frontmatter.
    app.component('landing', Landing);
    app.component('demo', DemoPage);
  },
};

export default theme;
