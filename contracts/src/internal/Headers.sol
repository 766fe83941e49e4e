// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {Blake2b} from "./Blake2b.sol";
import {Bytes, Malformed} from "./Bytes.sol";

/// @dev What the light client needs of a block header.
struct Header {
    bytes32 network;
    uint64 height;
    uint64 time;
    uint32 epoch;
    bytes32 committeeHash;
    // Zero until the next committee is selected.
    bytes32 nextCommitteeHash;
    bytes32 hash;
    // What the committee signs for this header.
    bytes message;
    uint256 length;
}

/// @dev Reads the block header at the start of a checkpoint.
library Headers {
    // Where the fields begin.
    uint256 private constant NETWORK = 1;
    uint256 private constant HEIGHT = 33;
    uint256 private constant TIME_MS = 73;
    uint256 private constant EPOCH = 81;
    uint256 private constant COMMITTEE = 181;
    uint256 private constant HAS_NEXT = 213;
    uint256 private constant NEXT_COMMITTEE = 214;

    function read(bytes memory data) internal view returns (Header memory header) {
        if (data.length < NEXT_COMMITTEE || data[0] != 0x01 || data[HAS_NEXT] > 0x01) revert Malformed();
        header.length = NEXT_COMMITTEE;
        if (data[HAS_NEXT] == 0x01) {
            header.length += 32;
            if (data.length < header.length) revert Malformed();
            header.nextCommitteeHash = Bytes.word(data, NEXT_COMMITTEE);
        }
        header.network = Bytes.word(data, NETWORK);
        header.height = Bytes.littleEndian64(data, HEIGHT);
        header.time = Bytes.littleEndian64(data, TIME_MS) / 1000;
        header.epoch = Bytes.littleEndian32(data, EPOCH);
        header.committeeHash = Bytes.word(data, COMMITTEE);
        header.hash = Blake2b.hash(bytes.concat("walrus-cloud/header/1", Bytes.slice(data, 0, header.length)));
        header.message = bytes.concat(hex"080003", bytes4(Bytes.word(data, EPOCH)), bytes8(Bytes.word(data, HEIGHT)), header.hash);
    }
}
