import { WalrusError } from '../errors.ts';

const LONGEST_PAUSE = 30_000;
const SHORTEST_HELD_PAUSE = 100;
/** Longer than any round of a storage challenge with daily epochs. */
const LONGEST_HOLD = 3_600_000;

/** Counts the failed attempts at one task, and pauses between them. */
export class Retries {
  readonly #maxAttempts: number;
  readonly #firstPause: number;
  readonly #signal: AbortSignal | undefined;
  #failures = 0;
  #furthest = 0;
  #heldSince: number | undefined;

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
    this.#heldSince = undefined;
  }

  /** Pauses before the next attempt, or throws the error if there is to be none. */
  async pauseAfter(error: unknown): Promise<void> {
    if (error instanceof WalrusError && this.#waitsOut(error)) {
      const asked = Math.max(error.retryAfter ?? this.#firstPause, SHORTEST_HELD_PAUSE);
      return sleep(Math.min(asked, LONGEST_PAUSE), this.#signal);
    }
    if (!(error instanceof WalrusError && error.isTransient) || ++this.#failures >= this.#maxAttempts) throw error;
    const pause = Math.max(this.#firstPause * 2 ** (this.#failures - 1), error.retryAfter ?? 0);
    await sleep(Math.min(pause, LONGEST_PAUSE), this.#signal);
  }

  /** A storage challenge can hold a blob for minutes. Waiting for its end uses up no attempts. */
  #waitsOut(error: WalrusError): boolean {
    if (error.reason !== 'READS_PAUSED' || this.#maxAttempts === 1) return false;
    this.#heldSince ??= Date.now();
    return Date.now() - this.#heldSince < LONGEST_HOLD;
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

export async function sleep(milliseconds: number, signal: AbortSignal | undefined): Promise<void> {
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
