/** `pnpm kernel`. */
import { kernel, murmurKernel, xxh32Kernel } from './kernel.js';

kernel.write();
murmurKernel.write();
xxh32Kernel.write();
