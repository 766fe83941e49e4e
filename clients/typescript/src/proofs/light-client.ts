import { WalrusError } from '../errors.ts';
import type { Gateway } from '../gateway/gateway.ts';
import type { WalrusClientOptions } from '../options.ts';
import { type Genesis, parseGenesis } from './genesis.ts';
import { type Availability, type Trust, verifyProof } from './verify.ts';

const MAX_PROOF_BYTES = 64 << 20;
const CLOCK_TOLERANCE = 5 * 60_000;

/** Fetches and verifies proofs. It moves its trust from committee to committee, so that each hand-over is checked once. */
export class LightClient {
  readonly genesis: Genesis;
  readonly #gateway: Gateway;
  readonly #maxAge: number;
  #trust: Trust;
  #height: number;

  constructor(gateway: Gateway, genesis: Uint8Array | string, options: WalrusClientOptions) {
    this.genesis = parseGenesis(genesis);
    this.#gateway = gateway;
    this.#maxAge = options.maxProofAge ?? this.genesis.epochDuration + CLOCK_TOLERANCE;
    this.#trust = this.genesis;
    this.#height = options.minHeight ?? 0;
  }

  /** The height that the ledger is known to have reached. */
  get height(): number {
    return this.#height;
  }

  /** Requires a proof that is genuine, recent, and not older than any seen before. */
  prove(blobId: string, signal: AbortSignal | undefined): Promise<Availability> {
    return this.#gateway.retries(signal).run(() => this.#attempt(blobId, signal));
  }

  async #attempt(blobId: string, signal: AbortSignal | undefined): Promise<Availability> {
    // Other calls may move these while this one waits.
    const [known, minHeight] = [this.#trust, this.#height];
    const request = { query: { fromEpoch: known.committee.epoch, minHeight }, headers: { Accept: 'application/octet-stream' }, signal };
    const answer = await this.#gateway.send(`v1/ledger/proofs/blobs/${blobId}`, request);
    const { availability, trust } = verifyProof(await answer.bytes(MAX_PROOF_BYTES), blobId, known);
    const { height, time } = availability;
    if (height < minHeight) {
      throw new WalrusError('StaleState', `The gateway shows the ledger at height ${height}, but it has reached ${minHeight}.`);
    }
    if (height >= this.#height) [this.#trust, this.#height] = [trust, height];
    if (Date.now() - time.getTime() > this.#maxAge) {
      const age = `more than ${this.#maxAge} ms ago (maxProofAge)`;
      throw new WalrusError('StaleState', `The gateway shows the ledger as of ${time.toISOString()}, ${age}.`);
    }
    return availability;
  }
}
