// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {BlobTree} from "./internal/BlobTree.sol";
import {Bytes, Malformed} from "./internal/Bytes.sol";
import {Header, Headers} from "./internal/Headers.sol";
import {Members} from "./internal/Members.sol";
import {Signers} from "./internal/Signers.sol";
import {Statement, Statements} from "./internal/Statements.sol";
import {StorageChecks} from "./internal/StorageChecks.sol";

/// @title Follows the committee of a Walrus.Cloud network, and checks what it signs
/// @notice It has no owner and cannot be upgraded. Anyone may send it checkpoints. Without them it freezes, and must be replaced.
contract WalrusLightClient is StorageChecks {
    /// @dev One storage slot.
    struct Trust {
        bool sawConflict;
        uint40 until;
        // Those of the newest checkpoint.
        uint64 height;
        uint32 epoch;
        // The first epochs of the current and the previous committee.
        uint32 since;
        uint32 previousSince;
        uint40 previousUntil;
    }

    /// @dev The seconds by which the network's clock may be ahead of the chain's.
    uint256 private constant CLOCK_TOLERANCE = 60;

    /// @notice The network's id, which is the hash of its genesis.
    bytes32 public immutable network;
    /// @notice The length of the network's epochs.
    uint64 public immutable epochDurationMs;
    /// @notice The seconds for which a committee is trusted after a header that it has signed.
    uint64 public immutable trustingPeriod;
    /// @notice The seconds for which a proof is accepted.
    uint64 public immutable maxProofAge;
    /// @notice The network's number of shards.
    uint16 public immutable shards;

    Trust private _trust;
    bytes32 private _current;
    bytes32 private _previous;

    /// @notice The client has accepted a newer checkpoint.
    event Refreshed(uint64 height, uint32 epoch, uint64 trustedUntil);
    /// @notice The committee with this commitment signs from epoch `since` on.
    event HandedOver(bytes32 indexed committee, uint32 since);
    /// @notice Two headers of this height were signed, so the client is frozen.
    event Conflict(uint64 height, bytes32 headerHash, bytes32 otherHeaderHash);

    /// @notice A duration is zero, or longer than decades.
    error InvalidDuration();
    /// @notice The first checkpoint is older than the trusting period.
    error CheckpointTooOld();
    /// @notice The proof or header is of another network.
    error WrongNetwork();
    /// @notice The proof is older than `maxProofAge`. Fetch a new one.
    error ProofTooOld(uint64 signedAt);
    /// @notice The proof or header is dated more than a minute ahead of the chain.
    error DatedAhead(uint64 signedAt);
    /// @notice The statement's end epoch has begun.
    error StorageEnded();
    /// @notice The committee of this epoch is trusted no longer.
    error EpochTooOld(uint32 epoch);
    /// @notice The client has seen a later checkpoint or committee.
    error StaleCheckpoint();
    /// @notice The members are not those that the header names, or do not hold the network's shards.
    error WrongMembers();
    /// @notice An unchanged committee needs no hand-over.
    error SameCommittee();
    /// @notice The headers are equal, or of different heights.
    error NoConflict();

    /// @notice Starts from a recent checkpoint and the members who signed it. Whoever relies on the client must check these arguments.
    constructor(
        bytes32 network_,
        uint64 epochDurationMs_,
        uint64 trustingPeriod_,
        uint64 maxProofAge_,
        bytes memory checkpoint,
        bytes memory members
    ) {
        // The upper limits keep every date within its type.
        if (epochDurationMs_ == 0 || epochDurationMs_ > type(uint40).max) revert InvalidDuration();
        if (trustingPeriod_ > type(uint32).max || maxProofAge_ == 0) revert InvalidDuration();
        // After an early hand-over, the client must last until the next committee can sign.
        if (trustingPeriod_ * 1000 <= epochDurationMs_) revert InvalidDuration();
        (bytes32 commitment,, uint256 allShards) = Members.commit(members);
        if (allShards > type(uint16).max) revert WrongMembers();

        network = network_;
        epochDurationMs = epochDurationMs_;
        trustingPeriod = trustingPeriod_;
        maxProofAge = maxProofAge_;
        shards = uint16(allShards);
        _current = commitment;

        Header memory header = _signedHeader(checkpoint);
        _trust.since = header.epoch;
        _advance(header);
        if (isFrozen()) revert CheckpointTooOld();
        emit HandedOver(commitment, header.epoch);
    }

    /// @notice Extends the trust to one trusting period after a newer checkpoint.
    function refresh(bytes calldata checkpoint) external {
        _requireLive();
        Header memory header = _signedHeader(checkpoint);
        if (header.height <= _trust.height || header.epoch < _trust.epoch) revert StaleCheckpoint();
        _advance(header);
    }

    /// @notice Moves on to the committee that the checkpoint names for the next epoch. The old one still signs for its own epochs.
    function handOver(bytes calldata checkpoint, bytes calldata nextMembers) external {
        _requireLive();
        Header memory header = _signedHeader(checkpoint);
        if (header.epoch < _trust.since || header.epoch < _trust.epoch) revert StaleCheckpoint();
        (bytes32 commitment, bytes32 ledgerHash, uint256 allShards) = Members.commit(nextMembers);
        if (ledgerHash != header.nextCommitteeHash || allShards != shards) revert WrongMembers();
        if (commitment == _current) revert SameCommittee();

        if (header.height > _trust.height) _advance(header);
        _previous = _current;
        _current = commitment;
        _trust.previousSince = _trust.since;
        _trust.previousUntil = _trustFrom(header);
        _trust.since = header.epoch + 1;
        emit HandedOver(commitment, header.epoch + 1);
    }

    /// @notice Freezes the client for good, if committees that it trusts have signed two headers of one height.
    function reportConflict(bytes calldata checkpoint, bytes calldata otherCheckpoint) external {
        _requireLive();
        Header memory header = _signedHeader(checkpoint);
        Header memory other = _signedHeader(otherCheckpoint);
        if (header.height != other.height || header.hash == other.hash) revert NoConflict();
        _trust.sawConflict = true;
        emit Conflict(header.height, header.hash, other.hash);
    }

    /// @notice The client freezes after `trustedUntil`. Height and epoch are those of its newest checkpoint.
    function status() external view returns (bool frozen, uint64 trustedUntil, uint64 height, uint32 epoch) {
        return (isFrozen(), _trust.until, _trust.height, _trust.epoch);
    }

    /// @notice The commitments of the two committees, each with its first epoch. The previous one is trusted until `previousUntil`.
    function committees()
        external
        view
        returns (bytes32 current, uint32 since, bytes32 previous, uint32 previousSince, uint64 previousUntil)
    {
        return (_current, _trust.since, _previous, _trust.previousSince, _trust.previousUntil);
    }

    /// @inheritdoc StorageChecks
    function storedUntil(bytes32 root, bytes calldata proof) public view override returns (uint64) {
        _requireLive();
        bytes memory data = proof;
        Statement memory said = Statements.read(data);
        if (said.network != network) revert WrongNetwork();
        _requireNotAhead(said.time);
        if (block.timestamp > uint256(said.time) + maxProofAge) revert ProofTooOld(said.time);
        if (said.endEpoch <= said.epoch) revert StorageEnded();

        uint256 offset = Signers.verify(data, Statements.LENGTH, proof[:Statements.LENGTH], _committeeOf(said.epoch), shards);
        if ((data.length - offset) % 32 != 0) revert Malformed();
        for (; offset < data.length; offset += 32) {
            root = BlobTree.parent(root, Bytes.word(data, offset));
        }
        if (root != said.root) revert NotCovered();

        // The statement's own epoch may end at any moment, so only the later ones count.
        uint256 start = said.time < block.timestamp ? said.time : block.timestamp;
        return uint64(start + uint256(said.endEpoch - said.epoch - 1) * epochDurationMs / 1000);
    }

    /// @inheritdoc StorageChecks
    function isFrozen() public view override returns (bool) {
        return _trust.sawConflict || block.timestamp > _trust.until;
    }

    function _advance(Header memory header) private {
        uint40 until = _trustFrom(header);
        _trust.until = until;
        _trust.height = header.height;
        _trust.epoch = header.epoch;
        // Once its successor signs, the previous committee is needed only for the proofs that it has made already.
        uint256 lastProofEnds = uint256(header.time) + CLOCK_TOLERANCE + maxProofAge;
        if (header.epoch >= _trust.since && lastProofEnds < _trust.previousUntil) _trust.previousUntil = uint40(lastProofEnds);
        emit Refreshed(header.height, header.epoch, until);
    }

    function _signedHeader(bytes memory checkpoint) private view returns (Header memory header) {
        header = Headers.read(checkpoint);
        if (header.network != network) revert WrongNetwork();
        uint256 end = Signers.verify(checkpoint, header.length, header.message, _committeeOf(header.epoch), shards);
        if (end != checkpoint.length) revert Malformed();
        // Committees may share keys, so a quorum of this one may have signed as members of another.
        if (header.committeeHash != Signers.ledgerHash(checkpoint, header.length)) revert Signers.WrongCommittee();
    }

    function _committeeOf(uint32 epoch) private view returns (bytes32) {
        if (epoch >= _trust.since) return _current;
        if (epoch < _trust.previousSince || block.timestamp > _trust.previousUntil) revert EpochTooOld(epoch);
        return _previous;
    }

    function _trustFrom(Header memory header) private view returns (uint40) {
        _requireNotAhead(header.time);
        return uint40(header.time + trustingPeriod);
    }

    function _requireNotAhead(uint64 time) private view {
        if (time > block.timestamp + CLOCK_TOLERANCE) revert DatedAhead(time);
    }

    function _requireLive() private view {
        if (isFrozen()) revert Frozen();
    }
}
