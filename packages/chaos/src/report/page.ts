/** Builds the HTML report. It has no scripts, and its content security policy forbids scripts and network requests. */
import { printable } from '../errors.ts';
import { describeImpact } from './impact.ts';
import { latencyChart, mark } from './latency-chart.ts';
import { percentiles, type Report, type Section, sectionsOf } from './summary.ts';

const escaped = (text: string): string => printable(text).replace(/[&<>"]/g, (char) => `&#${char.charCodeAt(0)};`);

export function reportPage(report: Report, logs: ReadonlyMap<string, string>): string {
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<title>${report.verdict}: ${escaped(report.title)}</title>
<style>${CSS}</style>
<main>
<h1>${escaped(report.title)}</h1>
<p class="verdict ${report.verdict}"><strong>${report.verdict}:</strong> ${escaped(report.headline)}</p>
${report.series.length > 0 ? `<h2>Latencies</h2>${latencies(report)}` : ''}
${sectionsOf(report).map(section).join('\n')}
<h2>Faults</h2>
${timeline(report)}
<h2>Logs</h2>
${[...logs].map(([id, text]) => log(id, text)).join('\n')}
</main>
</html>
`;
}

function latencies(report: Report): string {
  const charts = report.series.map(({ name, samples }) => {
    const { p50Ms, p99Ms } = percentiles(samples);
    const caption = `<b>${escaped(name)}:</b> median ${p50Ms} ms, 99th percentile ${p99Ms} ms`;
    return `<figure><figcaption>${caption}</figcaption>${latencyChart(samples, report)}</figure>`;
  });
  const legend = Object.entries({
    succeeded: mark('ok', 50, 7),
    failed: mark('fail', 50, 7),
    'unknown outcome': mark('info', 50, 7),
    'part of an anomaly': mark('anomaly', 50, 7),
    'fault in effect': '<rect class="fault" width="14" height="14"/>',
  }).map(([label, icon]) => `<span><svg width="14" height="14" aria-hidden="true">${icon}</svg> ${label}</span>`);
  return `${charts.join('\n')}<p class="legend">${legend.join('')}</p>`;
}

const section = ({ heading, lines }: Section): string =>
  `<h2>${escaped(heading)}</h2><ul>${lines.map((line) => `<li>${escaped(line)}</li>`).join('')}</ul>`;

function timeline({ events, faults, startedAt }: Report): string {
  const items = events.map(({ time, type, target }) => {
    const fault = faults.find((each) => each.time === time && each.type === type);
    const impact = fault === undefined ? '' : `: ${describeImpact(fault)}`;
    return `<li><span>${((time - startedAt) / 1000).toFixed(3)} s</span> ${type} ${escaped(target)}${impact}</li>`;
  });
  return items.length === 0 ? '<p>None.</p>' : `<ol>${items.join('')}</ol>`;
}

function log(id: string, text: string): string {
  if (text === '') return `<p>${escaped(id)} printed nothing.</p>`;
  return `<details><summary>${escaped(id)}</summary><pre tabindex="0">${escaped(text)}</pre></details>`;
}

const CSS = `
:root { color-scheme: light dark; --page: #fcfbf8; --ink: #1d2129; --dim: #4b525e; --line: #dfdbd1;
  --blue: #2f6db5; --amber: #a86a00; --red: #a8203a; --green: #226b3e; }
@media (prefers-color-scheme: dark) {
  :root { --page: #15171c; --ink: #e8e6df; --dim: #b6bac2; --line: #32363f;
    --blue: #6fa5e8; --amber: #e0ac4a; --red: #f2899b; --green: #7fc99a; }
}
body { margin: 0; background: var(--page); color: var(--ink); font: 16px/1.5 system-ui, sans-serif; overflow-wrap: anywhere; }
main { margin: auto; max-width: 72rem; padding: .5rem 1rem 3rem; }
h1 { font-size: 1.35rem; }
h2 { margin: 1.5rem 0 .5rem; border-top: 1px solid var(--line); padding-top: 1rem; font-size: 1.08rem; }
.verdict { --tone: var(--red); border-left: 4px solid var(--tone); padding: .5rem .8rem; background: #8881; }
.verdict.ok { --tone: var(--green); }
.verdict.unknown { --tone: var(--amber); }
strong { color: var(--tone); }
ul { padding-left: 1.2rem; white-space: pre-wrap; }
ol { padding: 0; list-style: none; columns: 32rem; }
ol span { display: inline-block; min-width: 5rem; color: var(--dim); font-variant-numeric: tabular-nums; }
figure { margin: 0 0 1rem; }
.chart { display: block; margin: 1rem 12px 0 52px; width: calc(100% - 64px); overflow: visible; }
.legend { display: flex; flex-wrap: wrap; gap: .2rem 1.2rem; color: var(--dim); font-size: .9rem; }
.legend svg { vertical-align: -2px; }
line { stroke: var(--line); }
text { fill: var(--dim); font-size: 12px; }
circle.ok { fill: var(--blue); }
.fail { fill: none; stroke: var(--ink); }
.info { fill: var(--amber); transform: translate(-2.5px, -2.5px); }
.anomaly { fill: none; stroke: var(--red); stroke-width: 2; }
.fault { fill: var(--amber); opacity: .18; }
summary { padding: .25rem 0; color: var(--blue); cursor: pointer; }
pre { margin: .5rem 0; border: 1px solid var(--line); padding: .8rem; max-height: 70vh; overflow: auto; font-size: .85rem; }
`;
