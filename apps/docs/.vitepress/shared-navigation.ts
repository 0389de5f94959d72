/**
 * Renders each distinct navigation bar and sidebar section once, instead of once per page. They would take more than
 * half of the time to render the pages. The browser gets the default theme's components unchanged.
 */
import type { Plugin } from 'vitepress';

export const sharedNavigation: Plugin = {
  name: 'shared-navigation',
  enforce: 'post',
  apply: ({ build }) => Boolean(build?.ssr),
  transform: {
    filter: { id: /\/theme-default\/(Layout|components\/VPSidebarGroup)\.vue$/ },
    handler: (code) => ({
      code: code.replace(
        /^import (VPNav|VPSidebarItem) from (.*)$/m,
        "import Original from $2\nimport { $1 as wrap } from '@theme/render-once';\nconst $1 = wrap(Original);",
      ),
      map: null,
    }),
  },
};
