// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {WalrusLightClient} from "../src/WalrusLightClient.sol";
import {Malformed} from "../src/internal/Bytes.sol";
import {Precompiles} from "../src/internal/Precompiles.sol";
import {Signers} from "../src/internal/Signers.sol";
import {ClientTest} from "./support/ClientTest.sol";
import {BLOB, ROOT, SHARDS, START} from "./support/Network.sol";
import {expectError, skip, vm} from "./support/Vm.sol";

contract DeploymentTest is ClientTest {
    bytes32 private _id;
    bytes private _checkpoint;
    bytes private _members;

    function setUp() public override {
        super.setUp();
        (_id, _checkpoint, _members) = (network.id(), network.checkpoint(), a.members());
    }

    function deploy(uint64 epochMs, uint64 period, uint64 age) external returns (WalrusLightClient) {
        return new WalrusLightClient(_id, epochMs, period, age, _checkpoint, _members);
    }

    function test_the_client_shows_its_arguments() public {
        client = this.deploy(1500, 20, 10);
        vm.assertEq(abi.encode(client.network(), client.shards()), abi.encode(_id, SHARDS));
        vm.assertEq(abi.encode(client.epochDurationMs(), client.trustingPeriod(), client.maxProofAge()), abi.encode(1500, 20, 10));
        vm.assertEq(client.storedUntil(ROOT, network.proveUntil(ROOT, 9)), START + 4);
    }

    function test_the_longest_durations_do_not_overflow() public {
        client = this.deploy(type(uint40).max, type(uint32).max, type(uint64).max);
        uint256 expected = START + uint256(type(uint32).max - 6) * type(uint40).max / 1000;
        vm.assertEq(client.storedUntil(ROOT, network.proveUntil(ROOT, type(uint32).max)), expected);
    }

    function test_durations_must_be_in_range() public {
        uint64[3][5] memory cases =
            [[uint64(0), 1, 1], [uint64(1000), 1, 1], [uint64(1), 1, 0], [uint64(1 << 40), 1, 1], [uint64(1), 1 << 32, 1]];
        for (uint256 i = 0; i < cases.length; ++i) {
            expectError(WalrusLightClient.InvalidDuration.selector);
            this.deploy(cases[i][0], cases[i][1], cases[i][2]);
        }
    }

    function test_the_first_checkpoint_must_be_recent() public {
        skip(21);
        _expectNoDeployment(WalrusLightClient.CheckpointTooOld.selector);
    }

    function test_the_members_must_have_signed_the_first_checkpoint() public {
        _members = b.members();
        _expectNoDeployment(Signers.WrongCommittee.selector);
        _members = "";
        _expectNoDeployment(Malformed.selector);
    }

    function test_the_first_checkpoint_must_be_of_the_network() public {
        _id = keccak256("another");
        _expectNoDeployment(WalrusLightClient.WrongNetwork.selector);
    }

    function test_a_chain_that_lacks_a_precompile_gets_no_client() public {
        uint8[6] memory precompiles = [0x05, 0x09, 0x0b, 0x0d, 0x0f, 0x11];
        for (uint256 i = 0; i < precompiles.length; ++i) {
            vm.mockCall(address(uint160(precompiles[i])), "", "");
            vm.expectRevert(abi.encodeWithSelector(Precompiles.MissingPrecompile.selector, precompiles[i]));
            this.deploy(1000, 20, 10);
            vm.clearMockedCalls();
        }
        vm.mockCallRevert(Precompiles.BLAKE2F, "", "");
        _expectNoDeployment(Precompiles.PrecompileFailed.selector);
    }

    function test_a_pairing_that_answers_nothing_confirms_nothing() public {
        bytes memory proof = network.prove(ROOT);
        vm.mockCall(Precompiles.PAIRING, "", "");
        expectError(Precompiles.MissingPrecompile.selector);
        client.requireStored(BLOB, START, proof);
    }

    function _expectNoDeployment(bytes4 reason) private {
        expectError(reason);
        this.deploy(1000, 20, 10);
    }
}
