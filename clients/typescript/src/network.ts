import { computeBlobId } from './blobs/blob-id.ts';
import type { CompactBlob } from './blobs/compact.ts';
import { ANY_BLOB } from './encoding/ids.ts';
import { requireInteger, WalrusError } from './errors.ts';
import { Gateway } from './gateway/gateway.ts';
import { Calendar } from './ledger/calendar.ts';
import { getInfo } from './ledger/queries.ts';
import { Sender } from './ledger/sender.ts';
import type { TrustOptions, WalrusClientOptions } from './options.ts';
import type { LightClient } from './proofs/light-client.ts';
import type { Availability } from './proofs/verify.ts';

export interface NetworkState {
  readonly networkId: string;
  readonly shards: number;
  readonly calendar: Calendar;
}

/** The network as one client sees it: through its gateway, and through proofs if it has a genesis. */
export class Network {
  readonly options: WalrusClientOptions;
  readonly gateway: Gateway;
  readonly sender: Sender | undefined;
  #light: LightClient | undefined;
  #shards: number | undefined;

  constructor(url: string | URL, options: WalrusClientOptions) {
    if (options.trustGateway && options.trustedGenesis !== undefined)
      throw new TypeError('Set only one of trustGateway and trustedGenesis.');
    requireInteger('minHeight', options.minHeight ?? 0, 0);
    requireInteger('maxProofAge', options.maxProofAge ?? 0, 0);
    this.options = { ...options };
    this.gateway = new Gateway(url, this.options);
    this.sender = options.account && new Sender(this, options.account);
  }

  /** The account's address, if there is one. */
  get address(): string | undefined {
    return this.sender?.address;
  }

  get verifiedHeight(): number {
    return this.#light?.height ?? this.options.minHeight ?? 0;
  }

  requireSender(): Sender {
    if (!this.sender) throw new TypeError('This client has no account: set the option account.');
    return this.sender;
  }

  warn(message: string): void {
    // biome-ignore lint/suspicious/noConsole: a program without a handler must still see warnings.
    const warn = this.options.onWarning ?? console.warn;
    warn(message);
  }

  /** Whether a call skips the checks of blob ids. */
  trusts(call: TrustOptions): boolean {
    return call.trustGateway ?? this.options.trustGateway ?? false;
  }

  async getState(signal: AbortSignal | undefined): Promise<NetworkState> {
    const light = await this.#getLightClient();
    if (light) {
      const { networkId, shards, epochDuration, maxEpochs } = light.genesis;
      // A proof about any blob also proves the ledger's epoch and time.
      const { epoch, time } = await light.prove(ANY_BLOB, signal);
      // A proof does not say when its epoch began, so that epoch may end at once.
      const now = time.getTime();
      return { networkId, shards, calendar: new Calendar({ now, epoch, nextStart: now, epochDuration, maxEpochs }) };
    }
    const info = await getInfo(this.gateway, signal);
    const { networkId, epoch, nShards: shards, epochDurationMs: epochDuration, maxEpochsAhead: maxEpochs } = info;
    // A network that has just started is at block 0, whose time is 0.
    const now = info.head.time || Date.now();
    const nextStart = Math.max((info.epochStart ?? now) + epochDuration, now);
    this.#shards = shards;
    return { networkId, shards, calendar: new Calendar({ now, epoch, nextStart, epochDuration, maxEpochs }) };
  }

  async getShards(signal: AbortSignal | undefined): Promise<number> {
    return (await this.#getLightClient())?.genesis.shards ?? this.#shards ?? (await this.getState(signal)).shards;
  }

  async computeBlobId(bytes: Uint8Array, signal: AbortSignal | undefined): Promise<string> {
    return computeBlobId(bytes, await this.getShards(signal), this.options.wasmUrl);
  }

  /** Returns the blob with its verified metadata, or undefined if the gateway has no metadata with columns for it. */
  async findCompactBlob(blobId: string, signal: AbortSignal | undefined): Promise<CompactBlob | undefined> {
    const { CompactBlob } = await import('./blobs/compact.ts');
    return CompactBlob.find(this.gateway, blobId, await this.getShards(signal), signal);
  }

  /** What the ledger proves of a blob. Undefined without a genesis. */
  async prove(blobId: string, signal: AbortSignal | undefined): Promise<Availability | undefined> {
    return (await this.#getLightClient())?.prove(blobId, signal);
  }

  /** With a genesis, requires that the ledger proves what the gateway reported of a blob. */
  async confirm(blobId: string, report: string, signal: AbortSignal | undefined, holds: (proven: Availability) => boolean): Promise<void> {
    const proven = await this.prove(blobId, signal);
    if (proven && !holds(proven)) {
      throw new WalrusError(
        'VerificationFailed',
        `The gateway reports blob ${blobId} as ${report}, but the ledger's proof does not show it.`,
      );
    }
  }

  async #getLightClient(): Promise<LightClient | undefined> {
    const genesis = this.options.trustedGenesis;
    if (genesis !== undefined && !this.#light) {
      const { LightClient } = await import('./proofs/light-client.ts');
      this.#light ??= new LightClient(this.gateway, genesis, this.options);
    }
    return this.#light;
  }
}
