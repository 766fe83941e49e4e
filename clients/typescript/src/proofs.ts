// Verification without a gateway.

export { computeBlobId } from './blobs/blob-id.js';
export type { Committee, Member } from './proofs/committee.js';
export { type Genesis, parseGenesis } from './proofs/genesis.js';
export { type Availability, type Trust, verifyProof } from './proofs/verify.js';
