import { type Address, createWalletClient, type EstimateContractGasParameters, getContract, type Hex, http, publicActions } from 'viem';
import { foundry } from 'viem/chains';
import { escrowAbi, keepsakesAbi } from './artifacts.ts';
import type { Quote } from './gateway.ts';
import type { Settings } from './settings.ts';

const STAGES = ['unknown', 'paid', 'minted', 'refunded'] as const;
const SETTLED = 2;
const DAY = 86_400n;

/** Pictures that are paid for, and not yet minted. */
export interface OpenDrop {
  readonly id: bigint;
  readonly order: Hex;
  readonly pictures: readonly { blobId: Hex; name: string }[];
  readonly isStored: boolean;
  readonly deadline: bigint;
  readonly refund: bigint;
}

export interface MintedDrop {
  readonly id: bigint;
  readonly tokens: readonly { id: bigint; name: string; image: string }[];
  readonly escrow: Address;
  readonly endowment: bigint;
  readonly balance: bigint;
  readonly ratePerDay: bigint;
  /** Up to here the keeper has proven storage, and is paid. */
  readonly paidUntil: bigint;
  readonly lastsUntil: bigint;
}

/** All that the page shows of the chain, as of one block. */
export interface ChainState {
  readonly block: bigint;
  readonly now: bigint;
  readonly balance: bigint;
  readonly open: OpenDrop | undefined;
  readonly minted: readonly MintedDrop[];
}

/** anvil signs for its own accounts. For a browser's wallet, viem has the transport `custom`. */
function connect(chain: string, account: Address) {
  const transport = http(chain, { batch: true });
  return createWalletClient({ account, chain: foundry, transport, pollingInterval: 250 }).extend(publicActions);
}

/** The contract, as one account uses it. */
export class Collection {
  readonly account: Address;
  readonly #client;
  readonly #contract;

  private constructor(settings: Settings, account: Address) {
    this.account = account;
    this.#client = connect(settings.chain, account);
    this.#contract = getContract({ address: settings.collection, abi: keepsakesAbi, client: this.#client });
  }

  static async open(settings: Settings): Promise<Collection> {
    const [account] = await createWalletClient({ transport: http(settings.chain) }).getAddresses();
    if (!account) throw new Error('The chain has no unlocked account. The sample runs on anvil.');
    return new Collection(settings, account);
  }

  /** Returns `known` if the chain has no newer block. */
  async read(known: ChainState | undefined): Promise<ChainState> {
    const { number: block, timestamp: now } = await this.#client.getBlock();
    if (known?.block === block) return known;
    if (!(await this.#client.getCode(this.#contract))) throw new Error('The chain is new. Restart "web" in the dashboard of Aspire.');

    const ids = Array.from({ length: Number(await this.#contract.read.dropCount()) }, (_, index) => BigInt(index + 1));
    const drops = await Promise.all(ids.map(async (id) => ({ id, ...(await this.#contract.read.dropOf([id])) })));
    const open = drops.find((drop) => STAGES[drop.stage] === 'paid' && drop.order.payer === this.account);
    const minted = drops.filter((drop) => STAGES[drop.stage] === 'minted').reverse();
    return {
      block,
      now,
      balance: await this.#client.getBalance({ address: this.account }),
      open: open && (await this.#readOpen(open.id)),
      minted: await Promise.all(minted.map((drop) => this.#readMinted(drop.id, now))),
    };
  }

  pay(pictures: OpenDrop['pictures'], quote: Quote, endowment: bigint): Promise<void> {
    return this.#confirm(this.#contract.simulate.pay([pictures, quote], { value: quote.amount + endowment, account: this.account }));
  }

  mint(drop: OpenDrop, proof: Hex): Promise<void> {
    return this.#confirm(this.#contract.simulate.mint([drop.id, proof], { account: this.account }));
  }

  refund(drop: OpenDrop): Promise<void> {
    return this.#confirm(this.#contract.simulate.refund([drop.id], { account: this.account }));
  }

  /** Anyone can add to an endowment. */
  fund(drop: MintedDrop, value: bigint): Promise<void> {
    return this.#confirm(this.#escrow(drop.escrow).simulate.fund([drop.endowment, value], { value, account: this.account }));
  }

  async #readOpen(id: bigint): Promise<OpenDrop> {
    const [drop, pictures] = await Promise.all([this.#contract.read.dropOf([id]), this.#contract.read.picturesOf([id])]);
    const state = await this.#escrow(drop.escrow).read.stateOf([drop.orderId]);
    const refund = drop.held + (state < SETTLED ? drop.order.amount : 0n);
    return { id, order: drop.orderId, pictures, isStored: state === SETTLED, deadline: drop.order.deadline, refund };
  }

  async #readMinted(id: bigint, now: bigint): Promise<MintedDrop> {
    const { escrow, endowment, firstToken, count } = await this.#contract.read.dropOf([id]);
    const { balance, ratePerDay, paidUntil } = await this.#escrow(escrow).read.endowmentOf([endowment]);
    const tokens = await Promise.all(Array.from({ length: count }, (_, index) => this.#readToken(firstToken + BigInt(index))));
    const lastsUntil = (paidUntil > now ? paidUntil : now) + (balance * DAY) / ratePerDay;
    return { id, tokens, escrow, endowment, balance, ratePerDay, paidUntil, lastsUntil };
  }

  /** As a wallet does. */
  async #readToken(id: bigint): Promise<MintedDrop['tokens'][number]> {
    const metadata = await fetch(await this.#contract.read.tokenURI([id]));
    return { id, ...((await metadata.json()) as { name: string; image: string }) };
  }

  #escrow(address: Address) {
    return getContract({ address, abi: escrowAbi, client: this.#client });
  }

  /** A simulation comes first, because it names the contract's error. */
  async #confirm(simulating: Promise<{ request: object }>): Promise<void> {
    const request = (await simulating).request as Parameters<ReturnType<typeof connect>['writeContract']>[0];
    // An estimate is exact for its own block, and checking a proof costs a little more in some others.
    const gas = ((await this.#client.estimateContractGas(request as EstimateContractGasParameters)) * 12n) / 10n;
    const hash = await this.#client.writeContract({ ...request, gas });
    const { status } = await this.#client.waitForTransactionReceipt({ hash });
    if (status !== 'success') throw new Error(`Transaction ${hash} has reverted.`);
  }
}
