// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {Bytes, Malformed} from "./Bytes.sol";

/// @dev In this network and epoch, at this time, every blob under the root is certified as permanent until at least the end epoch.
struct Statement {
    uint32 epoch;
    bytes32 network;
    uint64 time;
    bytes32 root;
    uint32 endEpoch;
}

/// @dev Reads the statement at the start of a proof.
library Statements {
    uint256 internal constant LENGTH = 83;
    // Type 11. Type 10 belongs to the votes of consensus.
    bytes3 private constant INTENT = 0x0b0003;

    function read(bytes memory data) internal pure returns (Statement memory) {
        if (data.length < LENGTH || bytes3(Bytes.word(data, 0)) != INTENT) revert Malformed();
        return Statement({
            epoch: Bytes.littleEndian32(data, 3),
            network: Bytes.word(data, 7),
            time: Bytes.littleEndian64(data, 39) / 1000,
            root: Bytes.word(data, 47),
            endEpoch: Bytes.littleEndian32(data, 79)
        });
    }
}
