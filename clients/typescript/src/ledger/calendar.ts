import { requireInteger, WalrusError } from '../errors.ts';
import type { LifetimeOptions } from '../options.ts';

const USUAL_LIFETIME = 7 * 86_400_000;
const LATEST_TIME = 8.64e15;

/** Times are Unix milliseconds. */
interface Moment {
  /** The time of the ledger's latest block. */
  readonly now: number;
  readonly epoch: number;
  /** The earliest start of the next epoch. */
  readonly nextStart: number;
  readonly epochDuration: number;
  /** The most epochs that the network sells ahead, the current one included. */
  readonly maxEpochs: number;
}

/** Converts between epochs and dates. An epoch can end late but never early, so every date is a lower bound. */
export class Calendar {
  readonly now: number;
  readonly epoch: number;
  readonly maxEpochs: number;
  readonly #nextStart: number;
  readonly #duration: number;

  constructor(moment: Moment) {
    this.now = moment.now;
    this.epoch = moment.epoch;
    this.maxEpochs = moment.maxEpochs;
    this.#nextStart = moment.nextStart;
    this.#duration = moment.epochDuration;
  }

  startOf(epoch: number): Date {
    return new Date(Math.min(this.#nextStart + (epoch - this.epoch - 1) * this.#duration, LATEST_TIME));
  }

  /** The first epoch that does not start before a future date. */
  endFor(date: Date): number {
    if (!(date instanceof Date) || Number.isNaN(date.getTime())) throw new TypeError(`Invalid time: ${String(date)} is not a valid Date.`);
    if (date.getTime() <= this.now) {
      throw new WalrusError('Refused', `${date.toISOString()} is not after the network's time, ${new Date(this.now).toISOString()}.`);
    }
    return this.epoch + 1 + Math.ceil(Math.max(date.getTime() - this.#nextStart, 0) / this.#duration);
  }

  /** The epochs that a store buys. */
  epochsOf(options: LifetimeOptions): number {
    // The current epoch may be about to end, so it does not count towards the usual lifetime.
    const usual = Math.min(1 + Math.ceil(USUAL_LIFETIME / this.#duration), this.maxEpochs);
    return (this.endAfter(this.epoch, options) ?? this.epoch + usual) - this.epoch;
  }

  /** The end that the options ask for, with epochs counted from `from`. Undefined if they ask for none. */
  endAfter(from: number, { epochs, expiresOn }: LifetimeOptions): number | undefined {
    if (epochs !== undefined && expiresOn !== undefined) throw new TypeError('Set only one of epochs and expiresOn.');
    if (epochs === undefined) return expiresOn === undefined ? undefined : this.#requireForSale(this.endFor(expiresOn));
    requireInteger('epochs', epochs, 1);
    return this.#requireForSale(from + epochs);
  }

  #requireForSale(end: number): number {
    const last = this.epoch + this.maxEpochs;
    if (end <= last) return end;
    const limit = `This network sells at most ${this.maxEpochs} epochs ahead, until ${this.startOf(last).toISOString()}`;
    throw new WalrusError('Refused', `${limit}, not ${end - this.epoch}. Use keep() for a longer time.`);
  }
}
