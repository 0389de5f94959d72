import { testLargestCall } from '@dsys/scenario-kit/largest-call';
import { judge, service } from '../../sim/shards-large-calls.system.ts';

testLargestCall('shards', service, judge);
