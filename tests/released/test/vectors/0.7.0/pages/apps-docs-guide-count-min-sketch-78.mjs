import { WindowedCountMin } from '@dsys/cms';

const requests = WindowedCountMin.forError({ epsilon: 0.001, delta: 0.01, panes: 6 });

function isOverLimit(client, nowMs = Date.now()) {
  requests.followClock(Math.floor(nowMs / 10_000));
  if (requests.count(client).lower >= 1_000) return true;
  requests.add(client);
  return false;
}

for (let i = 0; i < 100_000; i++) isOverLimit(i % 50 === 0 ? 'scraper' : `client:${i}`);
console.log(isOverLimit('scraper'), isOverLimit('client:7')); // → true false
console.log(isOverLimit('scraper', Date.now() + 60_000)); // → false
