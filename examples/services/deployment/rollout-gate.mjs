// The probes that a rolling update waits for. Each answers 200 for yes, 503 for not yet, and 409 for a failure.
// The probe /release also answers 202, if only the operator's activation is missing.
import { createServer } from 'node:http';

/** Whether the member has passed its trial, and serves. */
function ready({ stage, failure, db }) {
  if (stage === 'failed') return [409, failure];
  if (stage !== 'passed') return [503, stage];
  return db.health().ready ? [200, 'ready'] : [503, 'not ready'];
}

/** Whether the member votes again. An excluded member does, although its start waits for a repair. */
const joined = ({ db, wasExcluded }) => (db || wasExcluded ? [200, 'joined'] : [503, 'starting']);

/** Whether the cluster runs the code that its members have. The answer includes the member's warnings. */
function release({ db }) {
  if (!db) return [503, 'starting'];
  const { pending, waitingFor, activation } = db.status().release;
  const { warnings } = db.health();
  const lines = [...waitingFor.map(({ id, reason }) => `${id} ${reason}`), ...warnings.map(({ detail }) => detail)];

  if (warnings.some(({ code }) => code === 'migration-failed')) return [409, lines.join('\n')];
  if (waitingFor.length > 0) return [503, lines.join('\n')];
  if (pending === null) return [200, lines.join('\n')];
  if (activation === 'automatic') return [503, lines.join('\n')];
  return [202, warnings.map(({ code, detail }) => `${code}: ${detail}`).join('\n') || 'no warnings'];
}

export function serveGate(listen, trial) {
  const [, host, port] = /^\[?(.*?)\]?:(\d+)$/.exec(listen);
  createServer(({ url }, response) => {
    const probe = { '/joined': joined, '/release': release }[url] ?? ready;
    const [status, text] = probe(trial);
    response.writeHead(status).end(`${text}\n`);
  }).listen(Number(port), host);
}
