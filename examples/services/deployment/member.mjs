// One member. Kubernetes, systemd and Compose all run this program, and configure it through its environment.
import { join } from 'node:path';
import { replicate } from '@dsys/raft/service';
import { restartAfterSecondExclusion } from './exclusion-restart.mjs';
import { guests } from './guests.mjs';
import { serveGate } from './rollout-gate.mjs';
import { Trial } from './trial.mjs';

const { env } = process;
// Without CLIENT_SECRET, for example, the member would become ready, but refuse every client.
const SECRETS = ['CLUSTER_SECRET', 'CLIENT_SECRET', 'DSYS_ADMIN_TOKEN', 'DSYS_METRICS_TOKEN'];
const SETTINGS = [
  'CLUSTER',
  'NODE_ID',
  'MEMBERS',
  'DATA_DIR',
  'ADMIN',
  'GATE',
  'TRIAL_SECONDS',
  'RESTART_DELAY_SECONDS',
];
for (const name of [...SECRETS, ...SETTINGS]) {
  const file = SECRETS.includes(name) ? 'secret.env' : 'systemd/guests.env';
  if (!env[name]) throw new Error(`${name} is not set. Give the member all variables of ${file}.`);
}

const members = Object.fromEntries(env.MEMBERS.split(',').map((member) => member.split('=')));
// A restore gives the cluster a new name, and so every member an empty directory. The old data stays.
const dir = join(env.DATA_DIR, env.CLUSTER);

let db;
const stop = () => (db ? db.close() : process.exit());
process.on('SIGTERM', stop).on('SIGINT', stop);

const print = (level, message, fields) => console.log(JSON.stringify({ level, message, ...fields }));
const CREATE_REMEDY =
  'If this is a new cluster, start all members once with CREATE=if-all-empty. If all disks were lost, restore a backup instead.';
const trial = new Trial({ id: env.NODE_ID, members, dataDir: env.DATA_DIR, stop, log: print });
serveGate(env.GATE, trial);
const onExcluded = restartAfterSecondExclusion({ dir, delayMs: env.RESTART_DELAY_SECONDS * 1000, stop, log: print });

/** A restart cannot help after a removal or a SafetyViolation, so guests.service does not restart after this status. */
const NO_RESTART_STATUS = 78;
const needsOperator = (error) => error.code === 'removed' || (error.cause ?? error).name === 'SafetyViolation';

function exitAfter(error) {
  if (!needsOperator(error)) throw error; // After a disk failure, exit so that the supervisor restarts the member.
  // A running member has logged the reason.
  if (!db) for (const line of error.message.split('\n')) print('error', line);
  process.exit(NO_RESTART_STATUS);
}

await trial.refuseFailedCode();
db = await replicate({
  ...guests,
  name: env.CLUSTER,
  id: env.NODE_ID,
  dir,
  members,
  create: env.CREATE,
  secret: env.CLUSTER_SECRET,
  clientSecret: env.CLIENT_SECRET,
  admin: { listen: env.ADMIN, token: env.DSYS_ADMIN_TOKEN, metricsToken: env.DSYS_METRICS_TOKEN },
  log(level, message, fields) {
    if (level !== 'debug') print(level, message, fields);
    if (message.includes("because create is 'never'")) print(level, CREATE_REMEDY);
    // Unlike health(), the log also reports an exclusion before replicate() has resolved.
    if (message !== 'excluded this member') return;
    trial.onExcluded();
    onExcluded();
  },
}).catch(exitAfter);
db.on('closed', ({ error }) => (error ? exitAfter(error) : process.exit()));
if (env.ADD_MEMBERS) for (const id of env.ADD_MEMBERS.split(',')) await db.members.add(id, members[id]);
await trial.run(db, env.TRIAL_SECONDS * 1000);
