import { library } from '../../tsup.base.js';

export default library({
  index: 'src/index.ts',
  // A separate file, so that its size can be measured.
  'kernel.bytes': 'src/kernel.bytes.ts',
  lean: 'src/lean.ts',
  'redisbloom/index': 'src/redisbloom/index.ts',
  'datasketches/index': 'src/datasketches/index.ts',
});
