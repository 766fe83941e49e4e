// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {IWalrusLightClient} from "../../src/IWalrusLightClient.sol";
import {Walrus} from "../../src/Walrus.sol";
import {Blake2b} from "../../src/internal/Blake2b.sol";
import {littleEndian} from "./Encoding.sol";

/// @dev A user of the library.
contract Reader {
    IWalrusLightClient private immutable _client;

    constructor(IWalrusLightClient client) {
        _client = client;
    }

    function read(bytes32 blobId, uint256 offset, uint256 length, bytes calldata proof) external view returns (bytes memory) {
        return Walrus.read(_client, blobId, offset, length, proof);
    }

    function sizeOf(bytes32 blobId, bytes calldata proof) external view returns (uint64) {
        return Walrus.sizeOf(blobId, proof);
    }
}

/// @dev Makes up a blob around a range, with its proof. Leaves outside the range are arbitrary hashes, so the size costs nothing.
contract Blob {
    uint256 public symbolSize;
    uint256 public columns;

    uint256 private _shards;
    uint256 private _size;

    constructor(uint256 shards, uint256 size) {
        (_shards, _size) = (shards, size);
        uint256 faulty = (shards - 1) / 3;
        columns = shards - faulty;
        uint256 bytesPerSymbol = (size - 1) / ((shards - 2 * faulty) * columns) + 1;
        symbolSize = bytesPerSymbol + bytesPerSymbol % 2;
    }

    function prove(uint256 offset, uint256 length) external view returns (bytes32 blobId, bytes memory proof) {
        (uint256 first, uint256 last) = (offset / symbolSize, (offset + length - 1) / symbolSize);
        bytes32[] memory pairs = _arbitrary("pairs");
        for (uint256 row = first / columns; row <= last / columns; ++row) {
            (bytes32 rowRoot,) = _tree(_row(row, first, last), 0);
            pairs[row] = Blake2b.hash(bytes.concat(hex"00", rowRoot, keccak256("secondary")));
        }
        (bytes32 root,) = _tree(pairs, 0);
        proof = bytes.concat(hex"01", littleEndian(_size, 8), root);
        blobId = Blake2b.hash(proof);
        for (uint256 index = first; index <= last; ++index) {
            proof = bytes.concat(proof, _proveSymbol(index, _row(index / columns, first, last), pairs));
        }
    }

    function content(uint256 offset, uint256 length) public pure returns (bytes memory data) {
        data = new bytes(length);
        for (uint256 i = 0; i < length; ++i) {
            data[i] = keccak256(abi.encode(offset + i))[0];
        }
    }

    function _proveSymbol(uint256 index, bytes32[] memory row, bytes32[] memory pairs) private view returns (bytes memory) {
        (, bytes memory rowPath) = _tree(row, index % columns);
        (, bytes memory pairPath) = _tree(pairs, index / columns);
        return bytes.concat(content(index * symbolSize, symbolSize), rowPath, keccak256("secondary"), pairPath);
    }

    function _row(uint256 row, uint256 first, uint256 last) private view returns (bytes32[] memory leaves) {
        leaves = _arbitrary("row");
        for (uint256 index = first; index <= last; ++index) {
            if (index / columns != row) continue;
            leaves[index % columns] = Blake2b.hash(bytes.concat(hex"00", content(index * symbolSize, symbolSize)));
        }
    }

    function _arbitrary(bytes32 seed) private view returns (bytes32[] memory leaves) {
        leaves = new bytes32[](_shards);
        for (uint256 i = 0; i < leaves.length; ++i) {
            leaves[i] = keccak256(abi.encode(seed, i));
        }
    }

    function _tree(bytes32[] memory level, uint256 index) private view returns (bytes32 root, bytes memory path) {
        for (; level.length > 1; index /= 2) {
            path = bytes.concat(path, _node(level, index ^ 1));
            bytes32[] memory above = new bytes32[]((level.length + 1) / 2);
            for (uint256 i = 0; i < above.length; ++i) {
                above[i] = Blake2b.hash(bytes.concat(hex"01", level[2 * i], _node(level, 2 * i + 1)));
            }
            level = above;
        }
        root = level[0];
    }

    function _node(bytes32[] memory level, uint256 index) private pure returns (bytes32) {
        return index < level.length ? level[index] : bytes32(0);
    }
}
