/** Draws latencies over time as SVG. Horizontal positions are percentages, so that text keeps its size at any width. */
import type { Report, Sample } from './summary.ts';

const HEIGHT = 200;
/** The latency axis is logarithmic, and the same in all charts. */
const DECADES = ['0.1 ms', '1 ms', '10 ms', '100 ms', '1 s', '10 s'];
/** Calls that would overlap on this grid are drawn once, which bounds the size of the file. */
const COLUMNS = 400;
const ROW_HEIGHT = 4;

export function latencyChart(samples: readonly Sample[], { events, startedAt, endedAt }: Report): string {
  const durationMs = Math.max(1, endedAt - startedAt);
  const x = (time: number): number => (100 * Math.round((COLUMNS * (time - startedAt)) / durationMs)) / COLUMNS;
  const parts = new Set<string>();
  for (const [i, { time, isFaulty }] of events.entries()) {
    const width = Math.max(0.1, x(events[i + 1]?.time ?? endedAt) - x(time));
    if (isFaulty) parts.add(`<rect class="fault" x="${x(time)}%" width="${width}%" height="${HEIGHT}"/>`);
  }

  for (const [i, label] of DECADES.entries()) {
    const y = yOf(10 ** (i - 1));
    parts.add(`<line x2="100%" y1="${y}" y2="${y}"/><text x="-8" y="${y + 4}" text-anchor="end">${label}</text>`);
  }

  for (let ms = 0; ms <= durationMs; ms += tickMs(durationMs)) {
    parts.add(`<text x="${x(startedAt + ms)}%" y="${HEIGHT + 20}" text-anchor="middle">${ms / 1000} s</text>`);
  }

  for (const { time, latencyMs, outcome } of samples) parts.add(mark(outcome, x(time), yOf(latencyMs)));
  for (const { time, latencyMs, isAnomalous } of samples) {
    if (isAnomalous) parts.add(mark('anomaly', x(time), yOf(latencyMs)));
  }

  const label = 'Latency of each call, by the time at which it began';
  return `<svg class="chart" height="${HEIGHT + 26}" role="img" aria-label="${label}">${[...parts].join('')}</svg>`;
}

/** The marks differ in shape as well as in colour. */
export function mark(kind: Sample['outcome'] | 'anomaly', x: number, y: number): string {
  if (kind === 'info') return `<rect class="info" x="${x}%" y="${y}" width="5" height="5"/>`;
  return `<circle class="${kind}" cx="${x}%" cy="${y}" r="${{ ok: 2, fail: 2.5, anomaly: 6 }[kind]}"/>`;
}

function yOf(latencyMs: number): number {
  const share = Math.min(1, Math.max(0, (Math.log10(latencyMs) + 1) / (DECADES.length - 1)));
  return ROW_HEIGHT * Math.round((HEIGHT * (1 - share)) / ROW_HEIGHT);
}

/** Returns a round distance that gives at most five intervals. */
function tickMs(durationMs: number): number {
  const power = 10 ** Math.floor(Math.log10(durationMs / 5));
  return power * ([1, 2, 5].find((factor) => 5 * factor * power >= durationMs) ?? 10);
}
