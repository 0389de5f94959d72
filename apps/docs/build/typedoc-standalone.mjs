/** The plugin that the root `typedoc.json` names. `npx typedoc` runs in plain Node.js, so this file loads tsx first. */
import { register } from 'tsx/esm/api';

register();

export const { adaptModel: load } = await import('./typedoc-model.js');
