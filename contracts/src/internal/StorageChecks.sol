// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {IWalrusLightClient} from "../IWalrusLightClient.sol";
import {BlobTree} from "./BlobTree.sol";

/// @dev Everything that follows from a root's safe date. The light client and its mock share it, so that they behave alike.
abstract contract StorageChecks is IWalrusLightClient {
    mapping(bytes32 root => uint64 until) private _recorded;

    /// @inheritdoc IWalrusLightClient
    function record(bytes32 root, bytes calldata proof) external returns (uint64 until) {
        until = storedUntil(root, proof);
        uint64 known = _recorded[root];
        if (until <= known) return known;
        _recorded[root] = until;
        emit Recorded(root, until);
    }

    /// @inheritdoc IWalrusLightClient
    function requireAllStored(bytes32 root, uint64 until, bytes calldata proof) external view {
        _requireUntil(storedUntil(root, proof), until);
    }

    /// @inheritdoc IWalrusLightClient
    function requireStored(bytes32 blobId, uint64 until, bytes calldata proof) external view {
        _requireUntil(storedUntil(BlobTree.leaf(blobId), proof), until);
    }

    /// @inheritdoc IWalrusLightClient
    function recordedUntil(bytes32 root) external view returns (uint64) {
        return isFrozen() ? 0 : _recorded[root];
    }

    /// @inheritdoc IWalrusLightClient
    function requireRecorded(bytes32 blobId, uint64 until, bytes32[] calldata path) external view {
        if (isFrozen()) revert Frozen();
        uint64 known = _recorded[BlobTree.climb(BlobTree.leaf(blobId), path)];
        // Even a date of 0 needs a record.
        if (known == 0 || known < until) revert NotStoredLongEnough(known, until);
    }

    /// @inheritdoc IWalrusLightClient
    function storedUntil(bytes32 root, bytes calldata proof) public view virtual returns (uint64);

    /// @inheritdoc IWalrusLightClient
    function isFrozen() public view virtual returns (bool);

    function _requireUntil(uint64 proven, uint64 required) private pure {
        if (proven < required) revert NotStoredLongEnough(proven, required);
    }
}
