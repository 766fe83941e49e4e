// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {WalrusLightClient} from "../../src/WalrusLightClient.sol";
import {Blake2b} from "../../src/internal/Blake2b.sol";
import {Committee} from "./Committee.sol";
import {littleEndian} from "./Encoding.sol";
import {clock} from "./Vm.sol";

uint64 constant START = 1_800_000_000;
uint64 constant TRUSTING_PERIOD = 30 days;
uint64 constant MAX_AGE = 1 hours;
uint256 constant SHARDS = 301;
bytes32 constant BLOB = keccak256("a blob");
bytes32 constant ROOT = keccak256(abi.encodePacked(BLOB));

/// @dev A network with epochs of a day, as far as a light client sees it. Tests set its time and epoch, and ask for signed messages.
contract Network {
    bytes32 public id = keccak256("network");
    uint32 public epoch = 5;
    uint64 public height = 100;
    Committee public committee;

    uint256 private _absent;
    int256 private _aheadMs;

    constructor(Committee first) {
        committee = first;
    }

    function deployClient() external returns (WalrusLightClient) {
        return new WalrusLightClient(id, 1 days * 1000, TRUSTING_PERIOD, MAX_AGE, checkpoint(), committee.members());
    }

    function setId(bytes32 other) external {
        id = other;
    }

    function enter(uint32 newEpoch, Committee signers) external {
        (epoch, committee) = (newEpoch, signers);
    }

    function setHeight(uint64 newHeight) external {
        height = newHeight;
    }

    /// @dev Bit i is set if member i does not sign.
    function setAbsent(uint256 absent) external {
        _absent = absent;
    }

    function setClockAhead(int256 milliseconds) external {
        _aheadMs = milliseconds;
    }

    /// @dev A proof whose safe date is 52 days ahead.
    function prove(bytes32 root) external view returns (bytes memory) {
        return proveUntil(root, epoch + 53);
    }

    function proveUntil(bytes32 root, uint32 endEpoch) public view returns (bytes memory) {
        return signed(bytes.concat(hex"0b0003", littleEndian(epoch, 4), id, _time(), root, littleEndian(endEpoch, 4)));
    }

    function signed(bytes memory message) public view returns (bytes memory) {
        return bytes.concat(message, committee.sign(message, _absent));
    }

    function checkpoint() public returns (bytes memory) {
        return checkpointNaming(committee.ledgerHash(), 0);
    }

    function handOverTo(Committee next) external returns (bytes memory) {
        return checkpointNaming(committee.ledgerHash(), next.ledgerHash());
    }

    /// @dev A checkpoint of the next height.
    function checkpointNaming(bytes32 current, bytes32 next) public returns (bytes memory) {
        bytes memory header = bytes.concat(hex"01", id, littleEndian(++height, 8), keccak256("previous"), _time(), littleEndian(epoch, 4));
        header = bytes.concat(header, keccak256("transactions"), keccak256("events"), keccak256("availability"), current);
        header = next == 0 ? bytes.concat(header, hex"00") : bytes.concat(header, hex"01", next);
        bytes32 hash = Blake2b.hash(bytes.concat("walrus-cloud/header/1", header));
        bytes memory message = bytes.concat(hex"080003", littleEndian(epoch, 4), littleEndian(height, 8), hash);
        return bytes.concat(header, committee.sign(message, _absent));
    }

    function _time() private view returns (bytes memory) {
        return littleEndian(uint256(int256(uint256(clock())) * 1000 + _aheadMs), 8);
    }
}
