// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {Bls} from "./Bls.sol";
import {Bytes, Malformed} from "./Bytes.sol";

/// @dev Checks that a quorum of a committee has signed a message. `Signers` names only the members who have not.
library Signers {
    // Where the fields begin. The signature is first, and the committee starts with its summed key.
    uint256 private constant COMMITTEE = 192;
    uint256 private constant MEMBERS_ROOT = COMMITTEE + 96;
    uint256 private constant LEDGER_HASH = MEMBERS_ROOT + 32;
    uint256 private constant DEPTH = LEDGER_HASH + 32;
    uint256 private constant ABSENT_COUNT = DEPTH + 1;
    uint256 private constant ABSENT = ABSENT_COUNT + 2;
    // Index, key and shards.
    uint256 private constant ABSENT_LENGTH = 2 + 96 + 2;

    /// @notice The signers are not the committee that the client knows for this epoch. A hand-over may be missing.
    error WrongCommittee();
    /// @notice Those named as absent are not members, or not in ascending order.
    error WrongAbsentMembers();
    /// @notice The signers hold no more than two thirds of the shards.
    error NoQuorum();
    /// @notice The signature is not that of the signers over this message.
    error WrongSignature();

    /// @dev Reverts unless the `Signers` at `start` are a quorum of the committee, and have signed the message.
    /// @return end Where they end in `data`.
    function verify(bytes memory data, uint256 start, bytes memory message, bytes32 commitment, uint256 shards)
        internal
        view
        returns (uint256 end)
    {
        if (data.length < start + ABSENT) revert Malformed();
        if (Bytes.keccak(data, start + COMMITTEE, ABSENT_COUNT - COMMITTEE) != commitment) revert WrongCommittee();
        uint256 count = Bytes.bigEndian16(data, start + ABSENT_COUNT);
        end = count == 0 ? start + ABSENT : _requireMembers(data, start, count);

        // Adding the absent keys to minus the summed key gives minus the signers' key, which is what the pairing takes.
        Bls.Sum memory negatedKey = Bls.negated(data, start + COMMITTEE);
        uint256 absentShards = 0;
        unchecked {
            for (uint256 offset = start + ABSENT; count > 0; --count) {
                Bls.add(negatedKey, data, offset + 2);
                absentShards += Bytes.bigEndian16(data, offset + 2 + Bls.KEY_LENGTH);
                offset += ABSENT_LENGTH;
            }
        }
        if (3 * (shards - absentShards) < 2 * shards + 1) revert NoQuorum();
        if (!Bls.verify(negatedKey, message, data, start)) revert WrongSignature();
    }

    /// @dev The hash by which headers name the committee of signers that were verified.
    function ledgerHash(bytes memory data, uint256 start) internal pure returns (bytes32) {
        return Bytes.word(data, start + LEDGER_HASH);
    }

    /// @dev Hashes the absent members up to the members' root, and returns where their siblings end.
    function _requireMembers(bytes memory data, uint256 start, uint256 count) private pure returns (uint256 end) {
        end = start + ABSENT + count * ABSENT_LENGTH;
        if (data.length < end) revert Malformed();
        uint256[] memory nodes = _leaves(data, start + ABSENT, count);
        for (uint256 depth = uint8(data[start + DEPTH]); depth > 0; --depth) {
            end = _rise(nodes, data, end);
            if (data.length < end) revert Malformed();
        }
        // An index beyond the tree leaves a second node, or one that is not the first of its level.
        if (nodes.length != 2 || nodes[0] != 0 || bytes32(nodes[1]) != Bytes.word(data, start + MEMBERS_ROOT)) revert WrongAbsentMembers();
    }

    /// @dev Replaces the nodes with their parents, and returns where the siblings end that this took. That may be beyond the data.
    function _rise(uint256[] memory nodes, bytes memory data, uint256 sibling) private pure returns (uint256) {
        assembly ("memory-safe") {
            let parent := add(nodes, 32)
            let end := add(parent, shl(5, mload(nodes)))
            for { let node := parent } lt(node, end) { parent := add(parent, 64) } {
                let index := mload(node)
                let place := shl(5, and(index, 1))
                mstore(place, mload(add(node, 32)))
                node := add(node, 64)
                // Indices ascend, so only a left node can be followed by its sibling.
                switch and(lt(node, end), eq(mload(node), xor(index, 1)))
                case 1 {
                    mstore(32, mload(add(node, 32)))
                    node := add(node, 64)
                }
                default {
                    mstore(xor(place, 32), mload(add(add(data, 32), sibling)))
                    sibling := add(sibling, 32)
                }
                mstore(parent, shr(1, index))
                mstore(add(parent, 32), keccak256(0, 64))
            }
            mstore(nodes, shr(5, sub(parent, add(nodes, 32))))
        }
        return sibling;
    }

    /// @dev Each node takes two words: its index in its level, and its hash.
    function _leaves(bytes memory data, uint256 offset, uint256 count) private pure returns (uint256[] memory nodes) {
        nodes = new uint256[](2 * count);
        unchecked {
            uint256 least = 0;
            for (uint256 i = 0; i < nodes.length; i += 2) {
                uint256 index = Bytes.bigEndian16(data, offset);
                if (index < least) revert WrongAbsentMembers();
                least = index + 1;
                nodes[i] = index;
                nodes[i + 1] = uint256(Bytes.keccak(data, offset + 2, ABSENT_LENGTH - 2));
                offset += ABSENT_LENGTH;
            }
        }
    }
}
