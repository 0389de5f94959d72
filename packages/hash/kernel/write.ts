/** `pnpm kernel`. */
import { kernel, murmurKernel, xxh32Kernel } from './kernel.ts';

kernel.write();
murmurKernel.write();
xxh32Kernel.write();
