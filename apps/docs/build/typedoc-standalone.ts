/** The plugin that the root `typedoc.json` names, for `npx typedoc`. */
import { pathProblem } from './glob-characters.ts';
import { ROOT } from './paths.ts';

const problem = pathProblem(ROOT, 'relative');
if (problem !== undefined) {
  process.stderr.write(`✗ ${problem}\n`);
  process.exit(1);
}

export { adaptModel as load } from './typedoc-model.ts';
