// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {Bytes} from "../../src/internal/Bytes.sol";

function littleEndian(uint256 value, uint256 length) pure returns (bytes memory data) {
    data = new bytes(length);
    for (uint256 i = 0; i < length; ++i) {
        data[i] = bytes1(uint8(value >> (8 * i)));
    }
}

function repeated(bytes1 value, uint256 length) pure returns (bytes memory data) {
    data = new bytes(length);
    for (uint256 i = 0; i < length; ++i) {
        data[i] = value;
    }
}

/// @dev A copy with one bit changed. The bit varies with the position.
function flipped(bytes memory data, uint256 position) pure returns (bytes memory copy) {
    copy = bytes.concat(data);
    copy[position] ^= bytes1(uint8(1 << (position % 8)));
}

function prefix(bytes memory data, uint256 length) pure returns (bytes memory) {
    return Bytes.slice(data, 0, length);
}

/// @dev Ids that look random, but ascend.
function blobIds(uint256 count) pure returns (bytes32[] memory ids) {
    ids = new bytes32[](count);
    for (uint256 i = 0; i < count; ++i) {
        ids[i] = bytes32((i + 257) << 240) | (keccak256(abi.encode(i)) >> 16);
    }
}
