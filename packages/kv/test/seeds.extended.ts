import { testLifeCycle } from '@dsys/scenario-kit/seeds';
import { systems } from '../sim/kv.systems.ts';

for (const module of Object.values(systems)) testLifeCycle(module);
