import type { Address } from 'viem';

/** What the server tells the page. */
export interface Settings {
  readonly chain: string;
  readonly gateway: string;
  readonly collection: Address;
}
