// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

/// @notice The bytes are too short, too long, or not of the expected type.
error Malformed();

/// @dev Reads and copies parts of byte strings. Nothing here checks bounds: callers check the length once, before they read.
library Bytes {
    function word(bytes memory data, uint256 offset) internal pure returns (bytes32 value) {
        assembly ("memory-safe") {
            value := mload(add(add(data, 32), offset))
        }
    }

    function bigEndian16(bytes memory data, uint256 offset) internal pure returns (uint256 value) {
        assembly ("memory-safe") {
            value := shr(240, mload(add(add(data, 32), offset)))
        }
    }

    function littleEndian32(bytes memory data, uint256 offset) internal pure returns (uint32 value) {
        assembly ("memory-safe") {
            let w := mload(add(add(data, 32), offset))
            value := or(or(byte(0, w), shl(8, byte(1, w))), or(shl(16, byte(2, w)), shl(24, byte(3, w))))
        }
    }

    function littleEndian64(bytes memory data, uint256 offset) internal pure returns (uint64) {
        return littleEndian32(data, offset) | (uint64(littleEndian32(data, offset + 4)) << 32);
    }

    function keccak(bytes memory data, uint256 offset, uint256 length) internal pure returns (bytes32 hash) {
        assembly ("memory-safe") {
            hash := keccak256(add(add(data, 32), offset), length)
        }
    }

    function slice(bytes memory data, uint256 offset, uint256 length) internal pure returns (bytes memory part) {
        part = new bytes(length);
        copy(data, offset, part, 0, length);
    }

    function copy(bytes memory source, uint256 from, bytes memory target, uint256 to, uint256 length) internal pure {
        assembly ("memory-safe") {
            mcopy(add(add(target, 32), to), add(add(source, 32), from), length)
        }
    }
}
