import { testLargestCall } from '@dsys/scenario-kit/largest-call';
import { judge, service } from '../../sim/raft-large-calls.system.ts';

testLargestCall('Raft', service, judge);
