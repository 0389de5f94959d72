import { testLargestCall } from '@dsys/scenario-kit/largest-call';
import { judge, service } from '../sim/paxos-large-calls.system.ts';

testLargestCall('Multi-Paxos', service, judge);
