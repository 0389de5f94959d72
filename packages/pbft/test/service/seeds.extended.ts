import { testLifeCycle } from '@dsys/scenario-kit/seeds';
import { options, system } from '../../sim/pbft-ledger.system.ts';

testLifeCycle({ system, options });
