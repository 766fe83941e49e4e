import { type Address, type Hex, zeroAddress } from 'viem';
import { fromText, toText } from './blob-id.ts';

/** The keeper's terms. Amounts are in wei, and times in seconds. */
export interface Quote {
  readonly amount: bigint;
  readonly size: bigint;
  readonly until: bigint;
  readonly deadline: bigint;
  readonly ratePerDay: bigint;
  readonly notice: bigint;
}

export interface OrderProgress {
  readonly state: 'awaitingUpload' | 'storing' | 'settled' | 'declined' | 'expired';
  readonly missing: readonly Hex[];
  readonly reason: string | null;
}

type OrderAnswer = Omit<OrderProgress, 'missing'> & { missing: string[] };

class Refusal extends Error {
  readonly status: number;

  constructor(status: number, body: string) {
    const message = body.startsWith('{') ? (JSON.parse(body) as { error: { message: string } }).error.message : body;
    super(`The gateway answered ${status}: ${message}`);
    this.status = status;
  }
}

/** The routes of the gateway and its keeper. None of them needs an account. */
export class Gateway {
  readonly #url: string;

  constructor(url: string) {
    this.#url = url;
  }

  async shards(): Promise<number> {
    return (await this.#ask<{ nShards: number }>('ledger/info')).nShards;
  }

  async keeper(): Promise<Address> {
    return (await this.#ask<{ address: Address }>('evm/keeper')).address;
  }

  async quote(sizes: readonly number[]): Promise<Quote> {
    const terms = await this.#ask<Record<keyof Quote, string | number>>(`evm/quote?sizes=${sizes.join()}&token=${zeroAddress}`);
    return {
      amount: BigInt(terms.amount),
      size: BigInt(terms.size),
      until: BigInt(terms.until),
      deadline: BigInt(terms.deadline),
      ratePerDay: BigInt(terms.ratePerDay),
      notice: BigInt(terms.notice),
    };
  }

  /** Undefined until the keeper has seen the order in a final block. */
  async progress(order: Hex): Promise<OrderProgress | undefined> {
    try {
      return toProgress(await this.#ask(`evm/orders/${order}`));
    } catch (error) {
      if (error instanceof Refusal && error.status === 404) return undefined;
      throw error;
    }
  }

  async upload(order: Hex, file: Blob): Promise<OrderProgress> {
    return toProgress(await this.#ask(`evm/orders/${order}/blobs`, { method: 'PUT', body: file }));
  }

  /** The committee's signed word that all these blobs are stored. */
  async proof(blobs: readonly Hex[]): Promise<Hex> {
    return (await this.#ask<{ proof: Hex }>(`evm/proofs?blobs=${blobs.map(toText).join()}`)).proof;
  }

  async #ask<T>(route: string, request: RequestInit = {}): Promise<T> {
    const options = { ...request, headers: { Accept: 'application/json' }, signal: AbortSignal.timeout(120_000) };
    const response = await fetch(`${this.#url}/v1/${route}`, options).catch((cause) => {
      throw new Error(`The gateway at ${this.#url} does not answer.`, { cause });
    });
    if (!response.ok) throw new Refusal(response.status, await response.text());
    return (await response.json()) as T;
  }
}

function toProgress(answer: OrderAnswer): OrderProgress {
  return { ...answer, missing: answer.missing.map(fromText) };
}
