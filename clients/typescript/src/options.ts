import type { EncryptionKey } from './encryption/encryption-key.ts';

/** An Ed25519 key. `WalrusAccount` is one, and so is the `Ed25519Keypair` of the Sui SDK. */
export interface Signer {
  /** Must be `ED25519`. */
  getKeyScheme(): string;
  getPublicKey(): { toRawBytes(): Uint8Array };
  /** Signs exactly these bytes, and returns the 64 bytes of the signature. */
  sign(bytes: Uint8Array): Promise<Uint8Array>;
}

export interface WalrusClientOptions {
  /** Owns what is stored, and signs transactions. By default the gateway is the owner. The gateway pays for stores either way. */
  readonly account?: Signer | undefined;
  /** The network's genesis file, binary or in a gateway's JSON. If set, stores and lifetimes are checked against the ledger's proofs. */
  readonly trustedGenesis?: Uint8Array | string | undefined;
  /** Skips the checks of blob ids, so that no WebAssembly is loaded and blobs are streamed. Chunks and pages are still checked. */
  readonly trustGateway?: boolean | undefined;
  /** Encrypts the blobs and collections that the client stores, and decrypts those that it reads. */
  readonly encryption?: EncryptionKey | undefined;
  /** Where a browser finds `walrus_wasm_bg.wasm`, if the bundler does not place it. */
  readonly wasmUrl?: string | URL | undefined;
  /** Refuses proofs from before this block. Pass the `verifiedHeight` of an earlier run. */
  readonly minHeight?: number | undefined;
  /** Refuses older proofs, in milliseconds. The default is one epoch and five minutes. */
  readonly maxProofAge?: number | undefined;
  /** The highest fee for each transaction, in FROST. A network without the feature `OpenNetwork` refuses a transaction that names one. */
  readonly maxFee?: bigint | undefined;
  /** Supplies tokens for a gateway that requires them. Each attempt calls it, because a token works only once. */
  readonly uploadTokens?: (() => string | Promise<string>) | undefined;
  /** The number of attempts at a request that fails for a transient reason. The default is 4. */
  readonly maxAttempts?: number | undefined;
  /** The pause after the first failed attempt, 1,000 ms by default. It doubles with each further one, up to 30 seconds. */
  readonly retryDelay?: number | undefined;
  /** The time to wait for an answer or its next bytes, 100,000 ms by default. An upload gets this time again for each 4 MiB. */
  readonly timeout?: number | undefined;
  /** Receives warnings, such as those about published files. The default is `console.warn`. */
  readonly onWarning?: ((message: string) => void) | undefined;
  /** Replaces the global `fetch`. */
  readonly fetch?: ((url: URL, request: RequestInit) => Promise<Response>) | undefined;
}

export interface CallOptions {
  /** Cancels the call, which then throws the signal's reason. */
  readonly signal?: AbortSignal | undefined;
}

/** Set at most one of the two. */
export interface LifetimeOptions {
  /** A number of epochs, the periods in which the network sells storage. A store counts the current one. */
  readonly epochs?: number | undefined;
  /** A time, which is rounded up to the end of an epoch. By default, a store lasts seven days, or as long as the network allows. */
  readonly expiresOn?: Date | undefined;
}

/** `balanced` takes half of the space of `full`, and `compact` a third. They survive fewer lost nodes, and need more nodes for a store. */
export type BlobEncoding = 'full' | 'balanced' | 'compact';

/** Notes that let an interrupted upload resume. A `Map` fits, and `openJournal` of the `/node` entry keeps them in a file. */
export interface Journal {
  get(key: string): string | null | undefined | Promise<string | null | undefined>;
  set(key: string, value: string): unknown;
  delete(key: string): unknown;
}

export interface TransferProgress {
  /** The position that has been reached. A retry can move it back. */
  readonly bytes: number;
  readonly totalBytes: number;
}

/** A range that reaches beyond the end stops there. */
export interface ReadOptions extends CallOptions {
  /** The first byte; 0 by default. */
  readonly offset?: number | undefined;
  /** The most bytes to read; all by default. */
  readonly length?: number | undefined;
}

export interface TrustOptions {
  /** Overrides the client's option for this call. */
  readonly trustGateway?: boolean | undefined;
}

/** A copy of a blob. The result of `store` fits. Without an object id, it is the account's copy that ends last. */
export interface BlobRef {
  readonly blobId: string;
  readonly objectId?: string | undefined;
}
