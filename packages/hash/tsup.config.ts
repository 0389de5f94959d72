import { library } from '../../tsup.base.js';

// The kernel is a separate file, so that its size can be measured.
export default library({ 'kernel.bytes': 'src/kernel.bytes.ts' });
