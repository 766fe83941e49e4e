import { setImmediate } from 'node:timers/promises';

const SLICE_MS = 5;

/** Runs short blocking calls. They share one time slice, and the event loop gets a turn whenever that is used up. */
export class TimeSlices {
  readonly #now: () => number;
  #end = 0;
  #next: Promise<void> | undefined;

  constructor(now: () => number) {
    this.#now = now;
  }

  async run<T>(call: () => T): Promise<T> {
    while (this.#now() >= this.#end) {
      this.#next ??= this.#startNext();
      await this.#next;
    }
    return call();
  }

  async #startNext(): Promise<void> {
    await setImmediate();
    this.#next = undefined;
    this.#end = this.#now() + SLICE_MS;
  }
}

/** For calls on small files, where the trip to Node's thread pool costs several times as much as the call itself. */
export const diskSlices = new TimeSlices(() => performance.now());
