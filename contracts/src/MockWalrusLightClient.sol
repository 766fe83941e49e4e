// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {BlobTree} from "./internal/BlobTree.sol";
import {StorageChecks} from "./internal/StorageChecks.sol";

/// @title A light client for tests, which believes what it is told
/// @notice It ignores proofs, so pass "". It reverts with the errors of `IWalrusLightClient`. Anyone can change it: never deploy it.
contract MockWalrusLightClient is StorageChecks {
    /// @notice A network's default, unless `setShards` has changed it.
    uint16 public shards = 301;

    bool private _frozen;
    mapping(bytes32 root => uint64 until) private _stored;

    /// @notice The blob counts as stored until this date. A date of 0 removes it.
    function store(bytes32 blobId, uint64 until) external {
        _stored[BlobTree.leaf(blobId)] = until;
    }

    /// @notice Each blob, and the root of the list, counts as stored until this date.
    function storeAll(bytes32[] calldata blobIds, uint64 until) external returns (bytes32 root) {
        for (uint256 i = 0; i < blobIds.length; ++i) {
            _stored[BlobTree.leaf(blobIds[i])] = until;
        }
        root = BlobTree.root(blobIds);
        _stored[root] = until;
    }

    /// @notice The root counts as stored until this date, whatever it covers.
    function storeRoot(bytes32 root, uint64 until) external {
        _stored[root] = until;
    }

    function setShards(uint16 count) external {
        shards = count;
    }

    /// @notice From now on it confirms nothing, like a client whose trust has run out.
    function freeze() external {
        _frozen = true;
    }

    /// @notice The path from one of the blobs to the root of the list, as `requireRecorded` takes it.
    function pathOf(bytes32[] calldata blobIds, bytes32 blobId) external pure returns (bytes32[] memory path) {
        (bytes32[] memory nodes, uint256 count) = BlobTree.leaves(blobIds);
        uint256 index = 0;
        while (index < count && nodes[index] != BlobTree.leaf(blobId)) ++index;
        if (index == count) revert NotCovered();

        path = new bytes32[](count);
        uint256 length = 0;
        for (; count > 1; index /= 2) {
            if ((index ^ 1) < count) path[length++] = nodes[index ^ 1];
            count = BlobTree.rise(nodes, count);
        }
        assembly ("memory-safe") {
            mstore(path, length)
        }
    }

    /// @inheritdoc StorageChecks
    function storedUntil(bytes32 root, bytes calldata) public view override returns (uint64 until) {
        if (_frozen) revert Frozen();
        until = _stored[root];
        if (until == 0) revert NotCovered();
    }

    /// @inheritdoc StorageChecks
    function isFrozen() public view override returns (bool) {
        return _frozen;
    }
}
