// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

/// @title Checks that a Walrus.Cloud network stores blobs
/// @notice Times are Unix seconds. A blob id is its 32 bytes as base64url decodes them. A root covers one blob or many.
/// Proofs come from a gateway's `GET /v1/evm/proofs`. A frozen client confirms nothing.
interface IWalrusLightClient {
    /// @notice The blobs under `root` are known to be stored until `until`.
    event Recorded(bytes32 indexed root, uint64 until);

    /// @notice The client trusts its committee no longer, and never will again.
    error Frozen();
    /// @notice The proof is about other blobs.
    error NotCovered();
    /// @notice Storage is proven only until `proven`. That is 0 for a root that was never recorded.
    error NotStoredLongEnough(uint64 proven, uint64 required);

    /// @notice Remembers the proof's safe date for `root`, unless a later one is known. Anyone may call it.
    /// @return until The date that is remembered now.
    function record(bytes32 root, bytes calldata proof) external returns (uint64 until);

    /// @notice The safe date of every blob under `root`. It may lie in the past. Reverts unless the proof holds.
    function storedUntil(bytes32 root, bytes calldata proof) external view returns (uint64);

    /// @notice Reverts unless every blob under `root` is stored until `until` or longer.
    function requireAllStored(bytes32 root, uint64 until, bytes calldata proof) external view;

    /// @notice Reverts unless the blob is stored until `until` or longer.
    function requireStored(bytes32 blobId, uint64 until, bytes calldata proof) external view;

    /// @notice The date that `record` has remembered for `root`. It is 0 if there is none, or if the client is frozen.
    function recordedUntil(bytes32 root) external view returns (uint64);

    /// @notice Reverts unless `path` leads from the blob to a root that is recorded until `until` or longer.
    function requireRecorded(bytes32 blobId, uint64 until, bytes32[] calldata path) external view;

    /// @notice The network's number of shards, on which the layout of a blob's bytes depends.
    function shards() external view returns (uint16);

    /// @notice Whether the client's trust has run out, or its committee has signed two headers of one height.
    function isFrozen() external view returns (bool);
}
