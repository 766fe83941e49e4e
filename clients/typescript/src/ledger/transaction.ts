import { batches } from '../arrays.ts';
import { BcsWriter } from '../encoding/bcs-writer.ts';
import { type Bytes, utf8 } from '../encoding/bytes.ts';
import { ledgerHash } from '../encoding/hashes.ts';
import type { Signer } from '../options.ts';
import { ED25519, RS2 } from './ids.ts';

export const MAX_COMMANDS = 64;

/** The id of an object that exists, or the number of one that this transaction creates. */
export type ObjectArgument = string | number;

export interface TransactionHeader {
  readonly networkId: string;
  readonly sender: string;
  readonly nonce: number;
  readonly expiryEpoch: number;
  readonly maxFee?: bigint | undefined;
  readonly salt?: Uint8Array;
}

/** Divides items among as few transactions as possible. An item adds at most `commandsEach`, and one command is left for the salt. */
export function divideAmongTransactions<T>(items: readonly T[], commandsEach: number): T[][] {
  return batches(items, Math.floor((MAX_COMMANDS - 1) / commandsEach));
}

/** Collects commands that take effect together or not at all (ledger format 2 and 8). Those that create an object return its number. */
export class Transaction {
  readonly #commands = new BcsWriter();
  #count = 0;
  #created = 0;
  #extensions = 0;
  #staked = 0n;

  /** The FROST that its commands stake. */
  get staked(): bigint {
    return this.#staked;
  }

  reserveSpace(size: number, epochs: number): number {
    this.#add(10).u64(size).u32(epochs);
    return this.#created++;
  }

  registerBlob(reservation: ObjectArgument, blobId: string, rootHash: Uint8Array, size: number, deletable: boolean): number {
    this.#add(20, reservation).blobId(blobId).fixed(rootHash).u64(size).u8(RS2).bool(deletable);
    return this.#created++;
  }

  extendBlob(blob: ObjectArgument, epochs: number): void {
    this.#add(22, blob).u32(epochs);
    this.#extensions++;
  }

  deleteBlob(blob: ObjectArgument): void {
    this.#add(24, blob);
  }

  burnBlob(blob: ObjectArgument): void {
    this.#add(25, blob);
  }

  setAttribute(blob: ObjectArgument, key: string, value: string): void {
    this.#add(29, blob).string(key).string(value);
  }

  shareBlob(blob: ObjectArgument): number {
    this.#add(32, blob);
    return this.#created++;
  }

  fundSharedBlob(sharedBlob: ObjectArgument, amount: bigint): void {
    this.#add(33, sharedBlob).u64(amount);
  }

  stake(node: string, amount: bigint): number {
    this.#add(90, node).u64(amount);
    this.#staked += amount;
    return this.#created++;
  }

  requestWithdrawal(stake: ObjectArgument): void {
    this.#add(91, stake);
  }

  withdrawStake(stake: ObjectArgument): void {
    this.#add(92, stake);
  }

  voteWithStake(stake: ObjectArgument, proposal: string, support: boolean): void {
    this.#add(119, stake).objectId(proposal).bool(support);
  }

  toBytes({ networkId, sender, nonce, expiryEpoch, maxFee, salt }: TransactionHeader): Bytes {
    // Only a network with fees takes a highest fee. There, one more command would take a renewal out of its lane.
    const mayBeRenewal = maxFee !== undefined && this.#extensions === this.#count;
    const isSalted = salt !== undefined && this.#count < MAX_COMMANDS && !mayBeRenewal;
    const writer = new BcsWriter().u8(maxFee === undefined ? 1 : 2);
    writer.objectId(networkId).objectId(sender).u64(nonce).u32(expiryEpoch);
    writer.uleb(this.#count + Number(isSalted)).fixed(this.#commands.toBytes());
    // Removing the votes for an upgrade that nobody has proposed does nothing, and any account may do it.
    if (isSalted) writer.uleb(115).fixed(salt);
    return (maxFee === undefined ? writer : writer.u64(maxFee)).toBytes();
  }

  async sign(header: TransactionHeader, signer: Signer): Promise<{ digest: Uint8Array; bytes: Bytes }> {
    const unsigned = this.toBytes(header);
    const digest = ledgerHash(utf8('walrus-cloud/tx/1'), unsigned);
    const signature = await signer.sign(digest);
    if (signature.length !== 64) throw new TypeError(`The signer returned ${signature.length} bytes, but an Ed25519 signature has 64.`);
    const bytes = new BcsWriter().fixed(unsigned).u8(ED25519).fixed(signature).fixed(signer.getPublicKey().toRawBytes()).toBytes();
    return { digest, bytes };
  }

  #add(command: number, object?: ObjectArgument): BcsWriter {
    this.#count++;
    const writer = this.#commands.uleb(command);
    if (object === undefined) return writer;
    return typeof object === 'string' ? writer.u8(0).objectId(object) : writer.u8(1).u16(object);
  }
}
