/** `pnpm kernel`. */
import { kernel, spaceSavingKernel } from './kernel.js';

kernel.write();
spaceSavingKernel.write();
