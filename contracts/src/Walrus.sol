// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {IWalrusLightClient} from "./IWalrusLightClient.sol";
import {BlobBytes} from "./internal/BlobBytes.sol";
import {BlobTree} from "./internal/BlobTree.sol";

/// @title What a contract can know about blobs
/// @notice Call these as `Walrus.read(client, …)`. Times are Unix seconds. A blob id is its 32 bytes as base64url decodes them.
library Walrus {
    bytes private constant BASE64URL = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";

    /// @notice Remembers the proof's safe date for `root`, so that `requireRecorded` can check its blobs cheaply.
    function record(IWalrusLightClient client, bytes32 root, bytes memory proof) internal returns (uint64 until) {
        return client.record(root, proof);
    }

    /// @notice Reverts unless the blob is stored until `until` or longer.
    function requireStored(IWalrusLightClient client, bytes32 blobId, uint64 until, bytes memory proof) internal view {
        client.requireStored(blobId, until, proof);
    }

    /// @notice Reverts unless every blob under `root` is stored until `until` or longer.
    function requireAllStored(IWalrusLightClient client, bytes32 root, uint64 until, bytes memory proof) internal view {
        client.requireAllStored(root, until, proof);
    }

    /// @notice Reverts unless `path` leads from the blob to a root that is recorded until `until` or longer.
    function requireRecorded(IWalrusLightClient client, bytes32 blobId, uint64 until, bytes32[] calldata path) internal view {
        client.requireRecorded(blobId, until, path);
    }

    /// @notice The blob's size in bytes, by a proof from `GET /v1/evm/bytes/{blobId}`. It does not show that the blob is stored.
    function sizeOf(bytes32 blobId, bytes memory proof) internal view returns (uint64) {
        return BlobBytes.sizeOf(blobId, proof);
    }

    /// @notice Bytes of the blob, by a proof from `GET /v1/evm/bytes/{blobId}?offset=…&length=…`. It does not show that the blob is stored.
    /// @dev The blob must be of the client's network, because an id does not name the number of shards.
    function read(IWalrusLightClient client, bytes32 blobId, uint256 offset, uint256 length, bytes memory proof)
        internal
        view
        returns (bytes memory)
    {
        return BlobBytes.read(blobId, client.shards(), offset, length, proof);
    }

    /// @notice The root that covers one blob.
    function rootOf(bytes32 blobId) internal pure returns (bytes32) {
        return BlobTree.leaf(blobId);
    }

    /// @notice The root that covers these blobs. Order and repetitions do not matter, but ascending ids cost the least gas.
    function rootOf(bytes32[] memory blobIds) internal pure returns (bytes32) {
        return BlobTree.root(blobIds);
    }

    /// @notice Whether `path` leads from the blob to `root`.
    function covers(bytes32 root, bytes32 blobId, bytes32[] calldata path) internal pure returns (bool) {
        return BlobTree.climb(BlobTree.leaf(blobId), path) == root;
    }

    /// @notice The 43 characters that name the blob in URLs.
    function toText(bytes32 blobId) internal pure returns (string memory) {
        bytes memory alphabet = BASE64URL;
        bytes memory text = new bytes(43);
        for (uint256 i = 0; i < 43; ++i) {
            text[i] = alphabet[uint256(blobId << (6 * i)) >> 250];
        }
        return string(text);
    }
}
