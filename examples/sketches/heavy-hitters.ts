/**
 * Finds the most frequent client addresses in the access logs of three web servers, overall and in the last five
 * minutes. Each server fills small sketches, which are then merged.
 *
 *     node sketches/heavy-hitters.ts
 *
 * The log is synthetic: its distribution is skewed, and one address starts a flood near the end. The output shows the
 * exact count next to each estimate.
 */
import { CountMinSketch, TopK, WindowedCountMin } from '@dsys/cms';

interface Request {
  /** The server's clock when it logged the request. */
  readonly minute: number;
  readonly server: 0 | 1 | 2;
  readonly address: string;
}

const MINUTES = 60;
const REQUESTS_A_MINUTE = 4_000;

/** Yields a deterministic sequence of requests in time order. */
function* accessLog(): Generator<Request> {
  let state = 1;
  const random = (): number => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return state / 2 ** 32;
  };
  for (let minute = 0; minute < MINUTES; minute++)
    for (let i = 0; i < REQUESTS_A_MINUTE; i++) {
      const flood = minute >= MINUTES - 3 && random() < 0.2;
      // The n-th address has a frequency roughly proportional to 1/n. The first accounts for a tenth of all requests.
      const rank = Math.floor(20_000 ** random());
      const address = flood ? '198.51.100.7' : `10.${rank >> 16}.${(rank >> 8) & 255}.${rank & 255}`;
      yield { minute, server: Math.floor(random() * 3) as 0 | 1 | 2, address };
    }
}

/** The sketches of one web server. */
class Observer {
  /** The most frequent addresses. It tracks 200 candidates to report the top ten. */
  readonly top = TopK.spaceSaving({ capacity: 200 });
  /** The request count of any address, with an error of up to 0.1% of all requests. */
  readonly hits = CountMinSketch.forError({ epsilon: 0.001, delta: 0.01 });
  /** Request counts for the last five minutes. */
  readonly recent = WindowedCountMin.forError({ epsilon: 0.002, delta: 0.01, panes: 5 });

  see({ minute, address }: Request): void {
    this.top.add(address);
    this.hits.add(address);
    this.recent.followClock(minute);
    this.recent.add(address);
  }
}

const servers = [new Observer(), new Observer(), new Observer()] as const;
// Exact counts, for comparison only.
const truth = new Map<string, number>();
const recentTruth = new Map<string, number>();
for (const request of accessLog()) {
  servers[request.server].see(request);
  truth.set(request.address, (truth.get(request.address) ?? 0) + 1);
  if (request.minute >= MINUTES - 5) recentTruth.set(request.address, (recentTruth.get(request.address) ?? 0) + 1);
}

// Each server sends its serialized sketches to a collector, which merges them.
const top = TopK.spaceSaving({ capacity: 200 });
const hits = CountMinSketch.forError({ epsilon: 0.001, delta: 0.01 });
const recent = WindowedCountMin.forError({ epsilon: 0.002, delta: 0.01, panes: 5 });
let sent = 0;
for (const server of servers) {
  const bytes = [server.top.toBytes(), server.hits.toBytes(), server.recent.toBytes()] as const;
  sent += bytes.reduce((sum, { length }) => sum + length, 0);
  const theirs = TopK.fromBytes(bytes[0]);
  if (theirs.algorithm === 'space-saving') top.merge(theirs);
  hits.merge(CountMinSketch.fromBytes(bytes[1]));

  // Align each window with the collector's clock, or one that is far ahead would expire all the others.
  const window = WindowedCountMin.fromBytes(bytes[2]);
  window.followClock(MINUTES - 1);
  recent.merge(window);
}

console.log(`${hits.total} requests of ${truth.size} addresses; the servers sent ${Math.round(sent / 1024)} KiB`);
console.log('the hour:');
for (const { key, lower, upper } of top.top(5))
  console.log(`  ${key} occurred ${lower} to ${upper} times (truth ${truth.get(String(key))})`);
console.log('counts in the last five minutes, for these and for an unlisted address:');
for (const address of [...top.top(2).map(({ key }) => String(key)), '198.51.100.7', '10.0.19.1']) {
  const estimate = recent.estimate(address);
  console.log(`  ${address} occurred ${estimate} times at most (truth ${recentTruth.get(address) ?? 0})`);
}
const estimate = hits.estimate('10.0.1.44');
console.log(
  `any address can be queried: 10.0.1.44 occurred ${estimate} times at most (truth ${truth.get('10.0.1.44')})`,
);
