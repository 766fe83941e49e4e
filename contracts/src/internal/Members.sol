// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {Blake2b} from "./Blake2b.sol";
import {Bls} from "./Bls.sol";
import {Bytes, Malformed} from "./Bytes.sol";

/// @dev Turns the list of a committee's members into the one word that the light client stores.
library Members {
    // Node id, key and shards.
    uint256 private constant LENGTH = 32 + 96 + 2;
    // The same in the ledger, where the key is compressed.
    uint256 private constant LEDGER_LENGTH = 32 + 48 + 2;
    // The most whose number fits in two bytes of ULEB128.
    uint256 private constant MAX_COUNT = 0x3fff;

    /// @return commitment The hash of the `Committee` that proofs carry.
    /// @return ledgerHash The hash by which block headers name the committee.
    /// @return shards The sum over all members.
    function commit(bytes memory members) internal view returns (bytes32 commitment, bytes32 ledgerHash, uint256 shards) {
        uint256 count = members.length / LENGTH;
        if (count == 0 || count > MAX_COUNT || members.length % LENGTH != 0) revert Malformed();

        Bls.Sum memory sum = Bls.emptySum();
        unchecked {
            for (uint256 offset = 0; offset < members.length; offset += LENGTH) {
                Bls.add(sum, members, offset + 32);
                shards += Bytes.bigEndian16(members, offset + 128);
            }
        }
        ledgerHash = _ledgerHash(members, count);
        (bytes32 root, uint8 depth) = _tree(members, count);
        commitment = keccak256(abi.encodePacked(Bls.toKey(sum), root, ledgerHash, depth));
    }

    function _ledgerHash(bytes memory members, uint256 count) private view returns (bytes32) {
        uint256 to = count < 0x80 ? 1 : 2;
        bytes memory list = new bytes(to + count * LEDGER_LENGTH);
        if (to == 1) list[0] = bytes1(uint8(count));
        else (list[0], list[1]) = (bytes1(uint8(count | 0x80)), bytes1(uint8(count >> 7)));

        unchecked {
            for (uint256 from = 0; from < members.length; from += LENGTH) {
                Bls.compress(members, from + 32, list, to + 32);
                assembly ("memory-safe") {
                    let source := add(add(members, 32), from)
                    let target := add(add(list, 32), to)
                    mstore(target, mload(source))
                    // The ledger writes the shards as little-endian.
                    let shards := mload(add(source, 98))
                    mstore8(add(target, 80), shards)
                    mstore8(add(target, 81), shr(8, shards))
                }
                to += LEDGER_LENGTH;
            }
        }
        return Blake2b.hash(list);
    }

    function _tree(bytes memory members, uint256 count) private pure returns (bytes32 root, uint8 depth) {
        while ((uint256(1) << depth) < count) ++depth;
        bytes32[] memory nodes = new bytes32[](uint256(1) << depth);
        assembly ("memory-safe") {
            let first := add(nodes, 32)
            // A leaf hashes a member's key and shards.
            for { let i := 0 } lt(i, count) { i := add(i, 1) } {
                mstore(add(first, shl(5, i)), keccak256(add(add(members, 64), mul(i, LENGTH)), sub(LENGTH, 32)))
            }
            // Each level overwrites the first half of the one below.
            for { let size := shl(4, mload(nodes)) } gt(size, 16) { size := shr(1, size) } {
                for { let offset := 0 } lt(offset, size) { offset := add(offset, 32) } {
                    mstore(add(first, offset), keccak256(add(first, shl(1, offset)), 64))
                }
            }
            root := mload(first)
        }
    }
}
