import { BcsReader } from '../encoding/bcs-reader.ts';
import { requireBlobId, toBlobId } from '../encoding/ids.ts';
import { demand, parsing, WalrusError } from '../errors.ts';
import { type Checkpoint, readCheckpoint, requireCheckpoint } from './checkpoint.ts';
import { type Committee, hashOfMembers, readMembers } from './committee.ts';
import { type Evidence, readEvidence, requireEvidence } from './evidence.ts';

/** What a verifier believes. A `Genesis` fits, and so does the result of an earlier verification. */
export interface Trust {
  readonly networkId: string;
  readonly committee: Committee;
  /** The hash of a header that is known to be certified. */
  readonly headerHash?: string;
}

/** What the ledger says of a blob as of one block. A proof never becomes wrong, only old: check its height or time. */
export interface Availability {
  readonly blobId: string;
  /** `absent` stands for never stored, deleted and expired. An `invalid` blob is certified to be unreadable. */
  readonly status: 'certified' | 'absent' | 'invalid';
  /** The epoch with whose start a certified blob expires. */
  readonly endEpoch: number | undefined;
  /** The latest end of the copies that nobody can delete. */
  readonly permanentEndEpoch: number | undefined;
  /** The end of each deletable copy, by object id. */
  readonly deletable: ReadonlyMap<string, number>;
  readonly height: number;
  readonly epoch: number;
  readonly time: Date;
}

/** Verifies a binary availability proof (ledger format 5). With the returned trust, later proofs need no earlier hand-overs. */
export function verifyProof(proof: Uint8Array, blobId: string, trust: Trust): { availability: Availability; trust: Trust } {
  requireBlobId(blobId);
  return parsing('VerificationFailed', `The proof for blob ${blobId}`, () => {
    const { checkpoint, evidence, handovers } = BcsReader.whole(proof, readProof);
    demand(toBlobId(evidence.key) === blobId, `it is about blob ${toBlobId(evidence.key)}`);
    requireEvidence(evidence, checkpoint.availabilityRoot);
    if (checkpoint.epoch < trust.committee.epoch) {
      throw new WalrusError(
        'StaleState',
        `The proof is of epoch ${checkpoint.epoch}, but the ledger has reached ${trust.committee.epoch}.`,
      );
    }
    const committee = followHandovers(handovers, trust, checkpoint.epoch);
    if (checkpoint.headerHash !== trust.headerHash) requireCheckpoint(checkpoint, trust.networkId, committee);
    return {
      availability: availabilityOf(blobId, evidence, checkpoint),
      trust: { networkId: trust.networkId, committee, headerHash: checkpoint.headerHash },
    };
  });
}

function readProof(reader: BcsReader) {
  const version = reader.u8();
  demand(version === 1, `proofs of version ${version} are not supported`);
  return {
    checkpoint: readCheckpoint(reader),
    evidence: readEvidence(reader),
    handovers: reader.vector(() => ({ checkpoint: readCheckpoint(reader), members: readMembers(reader) })),
  };
}

function followHandovers(handovers: ReturnType<typeof readProof>['handovers'], trust: Trust, lastEpoch: number): Committee {
  let committee = trust.committee;
  for (const { checkpoint, members } of handovers) {
    if (checkpoint.epoch < trust.committee.epoch || checkpoint.epoch >= lastEpoch) continue;
    demand(checkpoint.epoch === committee.epoch, `it lacks the hand-over of epoch ${committee.epoch}`);
    demand(checkpoint.nextCommitteeHash === hashOfMembers(members), `block ${checkpoint.height} hands over to another committee`);
    requireCheckpoint(checkpoint, trust.networkId, committee);
    committee = { epoch: committee.epoch + 1, members };
  }
  demand(committee.epoch === lastEpoch, `it lacks the hand-over of epoch ${committee.epoch}`);
  return committee;
}

function availabilityOf(blobId: string, { value }: Evidence, { height, epoch, time }: Checkpoint): Availability {
  const block = { blobId, height, epoch, time: new Date(time) };
  const latest = [...(value?.deletable.values() ?? [])].reduce((a, b) => Math.max(a, b), value?.permanentEnd ?? 0);
  if (value && !value.isInvalid && latest > epoch) {
    return { ...block, status: 'certified', endEpoch: latest, permanentEndEpoch: value.permanentEnd, deletable: value.deletable };
  }
  return {
    ...block,
    status: value?.isInvalid ? 'invalid' : 'absent',
    endEpoch: undefined,
    permanentEndEpoch: undefined,
    deletable: new Map(),
  };
}
