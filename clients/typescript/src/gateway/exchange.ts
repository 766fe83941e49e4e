import { WalrusError } from '../errors.ts';

// A longer delay makes a timer fire at once.
const LONGEST_TIMER = 2 ** 31 - 1;

/** The waits of one request. Each ends when the caller cancels, or the gateway is silent for too long. */
export class Exchange {
  readonly #connection = new AbortController();
  readonly #origin: string;
  readonly #cancellation: AbortSignal | undefined;
  readonly #close = () => this.#connection.abort();

  constructor(origin: string, cancellation: AbortSignal | undefined) {
    cancellation?.throwIfAborted();
    this.#origin = origin;
    this.#cancellation = cancellation;
    cancellation?.addEventListener('abort', this.#close);
  }

  /** For `fetch`. */
  get signal(): AbortSignal {
    return this.#connection.signal;
  }

  /** Waits for a step on the network. If it fails, the exchange is over. */
  async wait<T>(step: () => Promise<T>, timeout: number): Promise<T> {
    const timer = setTimeout(this.#close, Math.min(timeout, LONGEST_TIMER));
    try {
      this.#cancellation?.throwIfAborted();
      return await step();
    } catch (cause) {
      const problem = this.signal.aborted ? `sent nothing for ${timeout} ms` : `is unreachable or broke the connection: ${describe(cause)}`;
      this.end(false);
      this.#cancellation?.throwIfAborted();
      throw new WalrusError('Unavailable', `The gateway at ${this.#origin} ${problem}.`, { cause });
    } finally {
      clearTimeout(timer);
    }
  }

  /** The connection can be used again only if the answer was read to its end. */
  end(isComplete: boolean): void {
    this.#cancellation?.removeEventListener('abort', this.#close);
    if (!isComplete) this.#close();
  }
}

// Node says only "fetch failed", and names the reason in the cause.
function describe(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  return (error.cause === undefined ? '' : describe(error.cause)) || error.message;
}
