import { requireObjectId } from '../encoding/ids.ts';
import type { WalrusProposal, WalrusStake } from '../ledger/holders.ts';
import type { Sender } from '../ledger/sender.ts';
import { Transaction } from '../ledger/transaction.ts';
import type { Network } from '../network.ts';
import type { BlobRef, CallOptions } from '../options.ts';
import { deleteBlob } from './delete.ts';
import { type Expiry, type ExtendOptions, extendBlob } from './extend.ts';
import { type Keeping, type KeepOptions, keep, planKeeping } from './keep.ts';
import { requireRef } from './own-copy.ts';

// Most programs never stake, so they do not load this.
const loadStaking = () => import('./staking.ts');

/** The balance, blobs and stakes of an account. Balances, prices and earnings come from the gateway and are not verified. */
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

  /** Stakes at least one WAL, given in FROST, with a node. Returns the stake's id. The gateway is trusted to look up a node's name. */
  async stake(nodeNameOrId: string, amount: bigint, { signal }: CallOptions = {}): Promise<string> {
    return (await loadStaking()).stake(this.#network, nodeNameOrId, amount, signal);
  }

  /** The account's stakes with their earnings. */
  async listStakes({ signal }: CallOptions = {}): Promise<WalrusStake[]> {
    return (await loadStaking()).listStakes(this.#network, signal);
  }

  /** Asks for an active stake back. It can be withdrawn one or two epochs later. */
  async requestWithdrawal(stakeId: string, { signal }: CallOptions = {}): Promise<void> {
    const transaction = new Transaction();
    transaction.requestWithdrawal(requireObjectId(stakeId));
    await this.#sender.submit(transaction, signal);
  }

  /** Pays a stake and its rewards to the account, once its `canWithdraw` is true. */
  async withdraw(stakeId: string, { signal }: CallOptions = {}): Promise<void> {
    const transaction = new Transaction();
    transaction.withdrawStake(requireObjectId(stakeId));
    await this.#sender.submit(transaction, signal);
  }

  /** The proposals on which the account can vote until the epoch ends. */
  async listProposals({ signal }: CallOptions = {}): Promise<WalrusProposal[]> {
    return (await loadStaking()).listProposals(this.#network, signal);
  }

  /** Votes with every active stake that has not voted on the proposal, and returns their principal. Votes are final. */
  async vote(proposalId: string, support: boolean, { signal }: CallOptions = {}): Promise<bigint> {
    return (await loadStaking()).vote(this.#network, proposalId, support, signal);
  }
}
