import { library } from '../../tsup.base.js';

export default library({
  index: 'src/index.ts',
  clients: 'src/clients/index.ts',
  driver: 'src/driver/index.ts',
  keys: 'src/keys/index.ts',
  operator: 'src/operator/index.ts',
  service: 'src/service.ts',
  'service-testing': 'src/service-testing.ts',
  'upgrade-testing': 'src/upgrade-testing.ts',
  rehearsal: 'src/rehearsal.ts',
});
