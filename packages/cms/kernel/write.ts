/** `pnpm kernel`. */
import { kernel, spaceSavingKernel } from './kernel.ts';

kernel.write();
spaceSavingKernel.write();
