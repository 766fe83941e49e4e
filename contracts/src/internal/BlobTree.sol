// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

/// @dev The Keccak tree over blob ids. A leaf hashes 32 bytes and a parent 64, so neither passes for the other.
library BlobTree {
    /// @notice An empty list has no root.
    error NoBlobs();

    function leaf(bytes32 blobId) internal pure returns (bytes32 hash) {
        assembly ("memory-safe") {
            mstore(0, blobId)
            hash := keccak256(0, 32)
        }
    }

    function parent(bytes32 a, bytes32 b) internal pure returns (bytes32 hash) {
        if (a > b) (a, b) = (b, a);
        assembly ("memory-safe") {
            mstore(0, a)
            mstore(32, b)
            hash := keccak256(0, 64)
        }
    }

    /// @dev The root that a path leads to. Every mint from a recorded root pays for this loop, so it is written for gas.
    function climb(bytes32 node, bytes32[] calldata path) internal pure returns (bytes32) {
        assembly ("memory-safe") {
            let end := add(path.offset, shl(5, path.length))
            for { let next := path.offset } lt(next, end) { next := add(next, 32) } {
                let sibling := calldataload(next)
                let place := shl(5, gt(node, sibling))
                mstore(place, node)
                mstore(xor(place, 32), sibling)
                node := keccak256(0, 64)
            }
        }
        return node;
    }

    function root(bytes32[] memory blobIds) internal pure returns (bytes32) {
        (bytes32[] memory nodes, uint256 count) = leaves(blobIds);
        while (count > 1) count = rise(nodes, count);
        return nodes[0];
    }

    /// @dev The first `count` nodes are the leaves of the distinct ids. The sorting takes linear time for ids that ascend.
    function leaves(bytes32[] memory blobIds) internal pure returns (bytes32[] memory nodes, uint256 count) {
        if (blobIds.length == 0) revert NoBlobs();
        nodes = new bytes32[](blobIds.length);
        for (uint256 i = 0; i < blobIds.length; ++i) {
            uint256 place = count;
            while (place > 0 && nodes[place - 1] > blobIds[i]) --place;
            if (place > 0 && nodes[place - 1] == blobIds[i]) continue;
            for (uint256 j = count++; j > place; --j) {
                nodes[j] = nodes[j - 1];
            }
            nodes[place] = blobIds[i];
        }
        for (uint256 i = 0; i < count; ++i) {
            nodes[i] = leaf(nodes[i]);
        }
    }

    /// @dev Replaces a level of `count` nodes with the one above, and returns its width.
    function rise(bytes32[] memory nodes, uint256 count) internal pure returns (uint256) {
        for (uint256 i = 0; i < count; i += 2) {
            nodes[i / 2] = i + 1 < count ? parent(nodes[i], nodes[i + 1]) : nodes[i];
        }
        return (count + 1) / 2;
    }
}
