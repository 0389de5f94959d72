import { library } from '../../tsup.base.js';

export default library({
  index: 'src/index.ts',
  random: 'src/random.ts',
  rehearsal: 'src/rehearsal.ts',
  schema: 'src/schema.ts',
  testing: 'src/testing/index.ts',
  'upgrade-testing': 'src/upgrade-testing.ts',
});
