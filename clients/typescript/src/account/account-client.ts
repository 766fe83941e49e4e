import type { Sender } from '../ledger/sender.js';
import type { Network } from '../network.js';
import type { BlobRef, CallOptions } from '../options.js';
import { deleteBlob } from './delete.js';
import { type Expiry, type ExtendOptions, extendBlob } from './extend.js';
import { type Keeping, type KeepOptions, keep, planKeeping } from './keep.js';
import { requireRef } from './own-copy.js';

/** The balance and blobs of an account. Balances and prices come from the gateway and are not verified. */
export class WalrusAccountClient {
  readonly #network: Network;
  readonly #sender: Sender;

  /** @internal */
  constructor(network: Network) {
    this.#network = network;
    this.#sender = network.requireSender();
  }

  get address(): string {
    return this.#sender.address;
  }

  /** The balance in FROST; a billion FROST are one WAL. */
  getBalance({ signal }: CallOptions = {}): Promise<bigint> {
    return this.#sender.getBalance(signal);
  }

  /** Pays for more epochs of a blob, or for those that it lacks to last until a time. */
  async extend(blob: BlobRef, options: ExtendOptions): Promise<Expiry> {
    return extendBlob(this.#network, requireRef(blob), options);
  }

  /** Deletes the account's copy of a blob. Copies that other stores paid for stay readable. */
  async delete(blob: BlobRef, { signal }: CallOptions = {}): Promise<void> {
    return deleteBlob(this.#network, requireRef(blob), signal);
  }

  /** Shares and funds a permanent blob, so that every gateway renews it. Neither the blob nor the funds can be taken back. */
  async keep(blob: BlobRef, options: KeepOptions): Promise<Keeping> {
    return keep(this.#network, [requireRef(blob)], options);
  }

  /** What {@link keep} would cost now, in FROST. */
  async getKeepCost(blob: BlobRef, options: Omit<KeepOptions, 'maxCost'>): Promise<bigint> {
    return (await planKeeping(this.#network, [requireRef(blob)], options)).cost;
  }
}
