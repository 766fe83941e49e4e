import type { BlobEncoding, CallOptions, Journal, LifetimeOptions, TransferProgress, TrustOptions } from '../options.ts';

export interface PublishOptions extends CallOptions, LifetimeOptions, TrustOptions {
  /** A public name of up to 255 characters. It does not change the id, and is never encrypted. */
  readonly name?: string | undefined;
  /** Lets a client without `encryption` publish although the previous version or the journal's last was private. */
  readonly public?: boolean | undefined;
  /** If true, not even its owner can delete the collection before it expires. Only a permanent collection can be kept. */
  readonly permanent?: boolean | undefined;
  /**
   * The encoding of the blobs that hold the files. It affects the collection's id. Defaults to the previous version's encoding, or else
   * `full`.
   */
  readonly encoding?: BlobEncoding | undefined;
  /** An earlier version. Its unchanged packs are not sent again. They are downloaded and checked, unless it is the journal's last. */
  readonly previous?: string | undefined;
  /** Also reuses packs that hold removed or changed files. An update sends less, but those files stay readable. */
  readonly allowLeftovers?: boolean | undefined;
  /** Notes the blob id of each digest, so that a later call skips what this one has uploaded. */
  readonly journal?: Journal | undefined;
  readonly onProgress?: ((progress: PublishProgress) => void) | undefined;
}

/** While storing, the total grows a little at the end, when the size of the manifest is known. */
export interface PublishProgress extends TransferProgress {
  readonly phase: 'hashing' | 'storing';
}
