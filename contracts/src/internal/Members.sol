// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {Blake2b} from "./Blake2b.sol";
import {Bls} from "./Bls.sol";
import {Bytes, Malformed, keccakPair} from "./Bytes.sol";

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
                Bytes.copy(members, from, list, to, 32);
                Bls.compress(members, from + 32, list, to + 32);
                list[to + 80] = members[from + 129];
                list[to + 81] = members[from + 128];
                to += LEDGER_LENGTH;
            }
        }
        return Blake2b.hash(list);
    }

    function _tree(bytes memory members, uint256 count) private pure returns (bytes32 root, uint8 depth) {
        unchecked {
            uint256 width = 1;
            for (; width < count; width *= 2) {
                ++depth;
            }
            bytes32[] memory nodes = new bytes32[](width);
            for (uint256 i = 0; i < count; ++i) {
                nodes[i] = Bytes.keccak(members, i * LENGTH + 32, Bls.KEY_LENGTH + 2);
            }
            for (width /= 2; width > 0; width /= 2) {
                for (uint256 i = 0; i < width; ++i) {
                    nodes[i] = keccakPair(nodes[2 * i], nodes[2 * i + 1]);
                }
            }
            root = nodes[0];
        }
    }
}
