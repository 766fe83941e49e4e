import { WalrusError } from '../errors.js';

const LONGEST_PAUSE = 30_000;

/** Counts the failed attempts at one task, and pauses between them. */
export class Retries {
  readonly #maxAttempts: number;
  readonly #firstPause: number;
  readonly #signal: AbortSignal | undefined;
  #failures = 0;
  #furthest = 0;

  constructor(maxAttempts: number, firstPause: number, signal: AbortSignal | undefined) {
    this.#maxAttempts = maxAttempts;
    this.#firstPause = firstPause;
    this.#signal = signal;
  }

  /** A transfer that gets further than ever before starts counting anew. */
  reached(position: number): void {
    if (position <= this.#furthest) return;
    this.#furthest = position;
    this.#failures = 0;
  }

  /** Pauses before the next attempt, or throws the error if there is to be none. */
  async pauseAfter(error: unknown): Promise<void> {
    if (!(error instanceof WalrusError && error.isTransient) || ++this.#failures >= this.#maxAttempts) throw error;
    const pause = Math.max(this.#firstPause * 2 ** (this.#failures - 1), error.retryAfter ?? 0);
    await sleep(Math.min(pause, LONGEST_PAUSE), this.#signal);
  }

  async run<T>(attempt: () => Promise<T>): Promise<T> {
    for (;;) {
      try {
        return await attempt();
      } catch (error) {
        await this.pauseAfter(error);
      }
    }
  }
}

async function sleep(milliseconds: number, signal: AbortSignal | undefined): Promise<void> {
  signal?.throwIfAborted();
  await new Promise<void>((resolve) => {
    const wake = () => {
      clearTimeout(timer);
      signal?.removeEventListener('abort', wake);
      resolve();
    };
    const timer = setTimeout(wake, milliseconds);
    signal?.addEventListener('abort', wake);
  });
  signal?.throwIfAborted();
}
