/**
 * A dedicated thread pool for signature verification. The callback form of `crypto.verify` would use the four threads
 * that Node.js shares with file I/O, so a log flush would queue behind hundreds of signatures.
 *
 *     frames ──► signatures ──► queue ──► batches of up to 32 ──► thread ──► verdicts ──► frame is delivered or dropped
 *
 * Frames are served round-robin, so a large one (a NEW-VIEW with its certificates) does not delay small ones. While the
 * threads are idle, the main thread verifies a lone frame itself, which is cheaper than waking one of them.
 *
 * If a thread crashes, its signatures are verified on the main thread. The thread is replaced unless it crashed before
 * verifying anything, because its replacement would fail too. Without threads, as in browsers or under Node's
 * permission model, the main thread verifies a few signatures per event-loop turn.
 */
import { outOfRange } from '@dsys/codec';
import { type Clock, systemClock } from '@dsys/core/driver';
import type { PublicKey } from '../keys/index.ts';
import { isWellFormed } from '../keys/signature.ts';
import { openThread, type Thread, threadsByDefault } from './verifier-thread.ts';

/** A signature to verify, with its key and message. */
export interface Signed {
  readonly key: PublicKey;
  readonly message: Uint8Array;
  readonly signature: Uint8Array;
}

/** Options of the thread pool. */
export interface VerifiersOptions {
  /**
   * Number of threads. Defaults to the number of processors minus one, within 1 to 4. With 0, the main thread verifies.
   */
  readonly threads?: number;
  /** Defaults to the system clock. The pool closes only a clock that it has created. */
  readonly clock?: Clock | undefined;
  readonly onDeath?: (error: unknown) => void;
  /** Called with the time from the submission of valid signatures to their verdict, in milliseconds. */
  readonly onVerified?: (delayMs: number) => void;
}

/** The signatures of one frame. */
interface Job {
  readonly signed: readonly Signed[];
  /** Number of signatures dispatched. */
  next: number;
  /** Number of signatures without a verdict. */
  open: number;
  readonly submittedAt: number;
  readonly settle: (isValid: boolean) => void;
}

interface Piece {
  readonly job: Job;
  readonly signed: Signed;
}

interface Worker {
  readonly thread: Thread;
  readonly batches: (readonly Piece[])[];
  hasVerified: boolean;
}

/** Batching costs the main thread about 5 µs per signature. Sending them one at a time would cost ten times as much. */
const BATCH = 32;
/** Maximum number of signatures taken from one frame before the next frame's turn. */
const SHARE = 8;
/** Batches queued per thread, so that it does not idle. Only full batches are queued ahead. */
const BATCHES_AHEAD = 2;
/** Maximum number of signatures that the main thread verifies instead of idle threads: a PRE-PREPARE of one request. */
const MAX_INLINE_SIGNATURES = 2;

/** A pool of threads that verify signatures. */
export class Verifiers {
  private readonly onDeath: (error: unknown) => void;
  private readonly onVerified: (delayMs: number) => void;
  private readonly workers = new Set<Worker>();
  private jobs: Job[] = [];
  private waiting = 0;
  private isDispatching = false;
  readonly clock: Clock;
  private readonly ownsClock: boolean;
  private isClosed = false;

  constructor(options: VerifiersOptions = {}) {
    const { threads = threadsByDefault(), onDeath = () => undefined, onVerified = () => undefined } = options;
    if (!Number.isSafeInteger(threads) || threads < 0 || threads > 64) {
      throw outOfRange('threads', 'an integer from 0 to 64', threads);
    }
    this.onDeath = onDeath;
    this.onVerified = onVerified;
    this.clock = options.clock ?? systemClock();
    this.ownsClock = options.clock === undefined;
    for (let i = 0; i < threads; i++) this.startThread();
  }

  /**
   * Resolves with whether all signatures are valid, at the latest when the first invalid one is found. Resolves with
   * false after `close`.
   */
  verify(signed: readonly Signed[]): Promise<boolean> {
    if (signed.length === 0) return Promise.resolve(true);
    // The threads call `node:crypto` directly, so the checks that make all runtimes agree must run here.
    if (this.isClosed || !signed.every(({ signature }) => isWellFormed(signature))) return Promise.resolve(false);
    return new Promise((settle) => {
      this.jobs.push({ signed, next: 0, open: signed.length, submittedAt: this.clock.now(), settle });
      this.waiting += signed.length;
      this.dispatchSoon();
    });
  }

  /** Resolves in the next turn of the event loop. */
  nextTurn(): Promise<void> {
    return new Promise((resolve) => this.clock.nextTurn(resolve));
  }

  /** Stops the threads and fails all pending verifications. */
  close(): void {
    this.isClosed = true;
    for (const job of this.jobs) job.settle(false);
    for (const { thread, batches } of this.workers) {
      for (const { job } of batches.flat()) job.settle(false);
      thread.close();
    }
    this.jobs = [];
    this.workers.clear();
    if (this.ownsClock) this.clock.close?.();
  }

  private startThread(): void {
    try {
      const worker: Worker = {
        thread: openThread({
          onVerdicts: (verdicts) => this.onVerdicts(worker, verdicts),
          onDeath: (error) => this.onCrash(worker, error),
        }),
        batches: [],
        hasVerified: false,
      };
      this.workers.add(worker);
    } catch (error) {
      this.onDeath(error); // The other threads, or the main thread, take over.
    }
  }

  /**
   * Defers dispatch to the next turn, to batch frames that arrive together. A message to a thread costs as much as ten
   * signatures in it.
   */
  private dispatchSoon(): void {
    if (this.isDispatching) return;

    this.isDispatching = true;
    this.clock.nextTurn(() => {
      this.isDispatching = false;
      if (this.isClosed) return;
      if (this.waiting <= MAX_INLINE_SIGNATURES && [...this.workers].every(({ batches }) => batches.length === 0)) {
        this.verifyHere();
      } else {
        this.dispatch();
      }
    });
  }

  private dispatch(): void {
    for (let round = 0; round < BATCHES_AHEAD; round++) {
      for (const worker of this.workers) {
        if (this.waiting === 0 || (round > 0 && this.waiting < BATCH)) return;
        if (worker.batches.length > round) continue;
        // Spread a short queue across the idle threads.
        const batch = this.take(Math.min(BATCH, Math.ceil(this.waiting / this.workers.size)));
        worker.batches.push(batch);
        worker.thread.verify(batch.map(({ signed }) => signed));
      }
    }
    if (this.workers.size === 0 && this.waiting > 0) this.verifyHere();
  }

  /** Dequeues up to `count` signatures, round-robin across the waiting frames. */
  private take(count: number): Piece[] {
    const pieces: Piece[] = [];
    while (pieces.length < count && this.jobs.length > 0) {
      const job = this.jobs.shift()!;
      const end = Math.min(job.signed.length, job.next + Math.min(SHARE, count - pieces.length));
      for (; job.next < end; job.next++) pieces.push({ job, signed: job.signed[job.next]! });
      if (job.next < job.signed.length) this.jobs.push(job);
    }
    this.waiting -= pieces.length;
    return pieces;
  }

  private onVerdicts(worker: Worker, verdicts: Uint8Array): void {
    if (this.isClosed) return;
    worker.hasVerified = true;
    for (const [i, piece] of worker.batches.shift()!.entries()) this.settle(piece, verdicts[i] === 1);
    this.dispatch();
  }

  private settle({ job }: Piece, isValid: boolean): void {
    job.open--;

    // A large frame, such as a NEW-VIEW, reports its delay before it is complete.
    if (isValid && job.open % BATCH === 0) this.onVerified(this.clock.now() - job.submittedAt);
    if (job.open > 0 && isValid) return;

    job.settle(isValid);
    if (isValid) return;

    // Skip the remaining signatures of an invalid frame.
    const at = this.jobs.indexOf(job);
    if (at < 0) return;

    this.jobs.splice(at, 1);
    this.waiting -= job.signed.length - job.next;
  }

  private onCrash(worker: Worker, error: unknown): void {
    if (!this.workers.delete(worker)) return;
    this.onDeath(error);
    if (worker.hasVerified) this.startThread();
    for (const piece of worker.batches.flat()) this.settle(piece, isValid(piece.signed));
    this.dispatch();
  }

  /** Verifies a few signatures on the main thread, then yields to the event loop. */
  private verifyHere(): void {
    for (const piece of this.take(SHARE)) this.settle(piece, isValid(piece.signed));
    if (this.waiting > 0) this.dispatchSoon();
  }
}

const isValid = ({ key, message, signature }: Signed): boolean => key.verify(message, signature);
