/** The plugin that the root `typedoc.json` names. `npx typedoc` runs in plain Node.js, so this file loads tsx first. */
import { register } from 'tsx/esm/api';

register();

const { pathProblem } = await import('./glob-characters.js');
const { ROOT } = await import('./paths.js');
const problem = pathProblem(ROOT, 'relative');
if (problem !== undefined) {
  process.stderr.write(`✗ ${problem}\n`);
  process.exit(1);
}

export const { adaptModel: load } = await import('./typedoc-model.js');
