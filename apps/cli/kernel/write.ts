/** `pnpm kernel`. */
import { kernel } from './kernel.ts';

kernel.write();
