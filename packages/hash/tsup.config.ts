import { library } from '../../tsup.base.js';

export default library({
  index: 'src/index.ts',
  'batch/index': 'src/batch/index.ts',
  // A separate file, so that its size can be measured.
  'kernel.bytes': 'src/kernel.bytes.ts',
  stream: 'src/stream.ts',
});
