// A member is ready as soon as it has caught up, before its code has run a new command. So it serves for a trial period,
// and passes once a majority has the same state.
//
// An exclusion fails the trial only if this code is the likely cause: it has never passed on this disk, the members agreed
// before it, and no operator has requested a repair. Failed code exits whenever a majority serves without it.
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { codeHash } from './code-hash.mjs';

const POLL_MS = 1000;
const PROBE_TIMEOUT_MS = 5000;

async function isServing(address) {
  const signal = AbortSignal.timeout(PROBE_TIMEOUT_MS);
  const response = await fetch(`http://${address}/ready`, { signal }).catch(() => null);
  await response?.body?.cancel();
  return response?.ok === true;
}

export class Trial {
  /** 'starting', 'on trial', 'passed' or 'failed'. */
  stage = 'starting';
  wasExcluded = false;

  /** `stop` must end the process. */
  constructor({ id, members, dataDir, stop, log }) {
    this.peers = Object.values(members).filter((address) => address !== members[id]);
    this.stop = stop;
    this.log = log;

    // The results are kept on disk. Otherwise a restart would give failed code a second trial, in which the command may not run.
    mkdirSync(dataDir, { recursive: true });
    const hash = codeHash(dataDir);
    this.passedFile = join(dataDir, `passed-trial-${hash}`);
    this.failedFile = join(dataDir, `failed-trial-${hash}`);
    this.disagreementFile = join(dataDir, 'members-disagree');
    this.canFail = !existsSync(this.passedFile) && !existsSync(this.disagreementFile);
    this.failure = `This code diverged during its trial. Roll it back, but see "Rollbacks" in README.md for the exceptions. If it is correct, delete ${this.failedFile} and restart.`;
  }

  /** Call it before the member starts. */
  async refuseFailedCode() {
    if (existsSync(this.failedFile)) await this.fail();
  }

  async run(db, trialMs) {
    this.db = db;
    if (this.stage === 'failed') return;
    this.stage = 'on trial';
    db.on('diverged', () => this.recordDisagreement());
    setInterval(() => this.reviewAgreement(), POLL_MS);

    await sleep(trialMs);
    while (this.stage === 'on trial') {
      try {
        await db.checkState();
        if (this.stage === 'on trial') this.pass();
      } catch (error) {
        this.log('warn', 'retrying the state check', { error: error.message });
        await sleep(POLL_MS);
      }
    }
  }

  /** An exclusion before the trial is that of an earlier process, such as the release that was rolled back. */
  onExcluded() {
    this.wasExcluded = true;
    if (this.stage !== 'on trial' || !this.canFail || this.db.status().repair !== null) return;
    writeFileSync(this.failedFile, '');
    rmSync(this.disagreementFile, { force: true }); // The others agree, so the next release gets a real trial.
    void this.fail();
  }

  /** Tells the next process on this disk that its code is not the cause. */
  recordDisagreement() {
    if (this.stage !== 'failed') writeFileSync(this.disagreementFile, '');
  }

  reviewAgreement() {
    const { ready, warnings } = this.db.health();
    if (this.db.status().repair !== null) {
      this.canFail = false;
      this.recordDisagreement();
    } else if (this.stage === 'passed' && ready && warnings.every(({ code }) => code !== 'diverged')) {
      rmSync(this.disagreementFile, { force: true });
    }
  }

  pass() {
    writeFileSync(this.passedFile, '');
    this.stage = 'passed';
  }

  fail() {
    this.stage = 'failed';
    this.log('error', this.failure);
    return this.stopUnlessNeeded();
  }

  async stopUnlessNeeded() {
    const serving = (await Promise.all(this.peers.map(isServing))).filter(Boolean).length;
    if (2 * serving > this.peers.length + 1) {
      process.exitCode = 1;
      await this.stop();
    } else {
      setTimeout(() => this.stopUnlessNeeded(), POLL_MS);
    }
  }
}
