import { testLargestCall } from '@dsys/scenario-kit/largest-call';
import { judge, service } from '../../sim/kv-large-calls.system.ts';

testLargestCall('kv', service, judge);
