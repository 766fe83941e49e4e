// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {Bytes} from "./Bytes.sol";
import {Precompiles} from "./Precompiles.sol";

/// @dev BLAKE2b-256 without a key, on the compression function of EIP-152.
library Blake2b {
    uint256 private constant BLOCK = 128;
    // The initial state as little-endian words, with the parameters for a digest of 32 bytes mixed in.
    bytes32 private constant STATE_0 = 0x28c9bdf267e6096a3ba7ca8485ae67bb2bf894fe72f36e3cf1361d5f3af54fa5;
    bytes32 private constant STATE_1 = 0xd182e6ad7f520e511f6c3e2b8c68059b6bbd41fbabd9831f79217e1319cde05b;

    function hash(bytes memory data) internal view returns (bytes32) {
        // At 0 the rounds, at 4 the state, at 68 a block, at 196 the count of bytes so far, at 212 whether the block is the last.
        bytes memory input = new bytes(213);
        assembly ("memory-safe") {
            mstore8(add(input, 35), 12)
            mstore(add(input, 36), STATE_0)
            mstore(add(input, 68), STATE_1)
        }
        uint256 done = 0;
        do {
            assembly ("memory-safe") {
                let start := add(input, 32)
                let size := sub(mload(data), done)
                switch gt(size, BLOCK)
                case 1 { size := BLOCK }
                default {
                    // Reading beyond the calldata gives the zeros that pad the last block.
                    calldatacopy(add(start, 68), calldatasize(), BLOCK)
                    mstore8(add(start, 212), 1)
                }
                mcopy(add(start, 68), add(add(data, 32), done), size)
                done := add(done, size)
                mstore8(add(start, 196), done)
                mstore8(add(start, 197), shr(8, done))
                mstore8(add(start, 198), shr(16, done))
                mstore8(add(start, 199), shr(24, done))
            }
            Precompiles.run(Precompiles.BLAKE2F, input, 4, 64);
        } while (done < data.length);
        return Bytes.word(input, 4);
    }

    /// @dev `hash(prefix ‖ left ‖ right)` for less gas. Merkle paths consist of these.
    function hashPair(uint8 prefix, bytes32 left, bytes32 right) internal view returns (bytes32 digest) {
        address compress = Precompiles.BLAKE2F;
        bool answered;
        assembly ("memory-safe") {
            let input := add(mload(0x40), 28)
            mstore(sub(input, 28), 12)
            mstore(add(input, 4), STATE_0)
            mstore(add(input, 36), STATE_1)
            mstore8(add(input, 68), prefix)
            mstore(add(input, 69), left)
            mstore(add(input, 101), right)
            calldatacopy(add(input, 133), calldatasize(), 79)
            mstore8(add(input, 196), 65)
            mstore8(add(input, 212), 1)
            answered := staticcall(gas(), compress, input, 213, 0, 32)
            answered := and(answered, eq(returndatasize(), 64))
            digest := mload(0)
        }
        if (!answered) revert Precompiles.PrecompileFailed(compress);
    }
}
