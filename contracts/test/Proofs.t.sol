// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {IWalrusLightClient} from "../src/IWalrusLightClient.sol";
import {MockWalrusLightClient} from "../src/MockWalrusLightClient.sol";
import {Walrus} from "../src/Walrus.sol";
import {WalrusLightClient} from "../src/WalrusLightClient.sol";
import {Bytes, Malformed} from "../src/internal/Bytes.sol";
import {Signers} from "../src/internal/Signers.sol";
import {ClientTest} from "./support/ClientTest.sol";
import {Committee} from "./support/Committee.sol";
import {blobIds, prefix} from "./support/Encoding.sol";
import {BLOB, MAX_AGE, ROOT, START} from "./support/Network.sol";
import {clock, expectError, skip, vm} from "./support/Vm.sol";

contract ProofsTest is ClientTest {
    // Where a proof lists its absent members, of 100 bytes each.
    uint256 private constant ABSENT = 83 + 192 + 161 + 2;

    function test_a_blob_is_stored_until_the_safe_date_and_no_longer() public {
        bytes memory proof = network.prove(ROOT);
        Walrus.requireStored(client, BLOB, START + 52 days, proof);
        vm.expectRevert(abi.encodeWithSelector(IWalrusLightClient.NotStoredLongEnough.selector, START + 52 days, START + 52 days + 1));
        Walrus.requireStored(client, BLOB, START + 52 days + 1, proof);
        expectError(IWalrusLightClient.NotStoredLongEnough.selector);
        Walrus.requireAllStored(client, ROOT, START + 52 days + 1, proof);
    }

    function test_the_safe_date_counts_from_the_earlier_clock() public {
        network.setClockAhead(30_000);
        vm.assertEq(client.storedUntil(ROOT, network.prove(ROOT)), START + 52 days);
        network.setClockAhead(-1);
        vm.assertEq(client.storedUntil(ROOT, network.prove(ROOT)), START + 52 days - 1);
    }

    function test_the_current_epoch_promises_nothing() public {
        vm.assertEq(client.storedUntil(ROOT, network.proveUntil(ROOT, 6)), START);
        _expectRefused(network.proveUntil(ROOT, 5), WalrusLightClient.StorageEnded.selector);
        _expectRefused(network.proveUntil(ROOT, 4), WalrusLightClient.StorageEnded.selector);
    }

    function test_a_proof_gets_too_old() public {
        bytes memory proof = network.prove(ROOT);
        skip(MAX_AGE);
        vm.assertEq(client.storedUntil(ROOT, proof), START + 52 days);
        skip(1);
        _expectRefused(proof, WalrusLightClient.ProofTooOld.selector);
    }

    function test_a_proof_may_be_a_minute_ahead() public {
        network.setClockAhead(60_999);
        _expectProofAccepted();
        network.setClockAhead(61_000);
        _expectRefused(network.prove(ROOT), WalrusLightClient.DatedAhead.selector);
    }

    function test_a_proof_of_another_network_is_refused() public {
        network.setId(keccak256("another"));
        _expectRefused(network.prove(ROOT), WalrusLightClient.WrongNetwork.selector);
    }

    function test_a_proof_of_another_committee_is_refused() public {
        bytes memory summary = a.summary();
        network.enter(5, b);
        bytes memory proof = network.prove(ROOT);
        _expectRefused(proof, Signers.WrongCommittee.selector);
        Bytes.copy(summary, 0, proof, 83 + 192, summary.length);
        _expectRefused(proof, Signers.WrongSignature.selector);
    }

    function test_a_proof_from_before_the_first_checkpoint_is_refused() public {
        network.enter(4, a);
        _expectRefused(network.prove(ROOT), WalrusLightClient.EpochTooOld.selector);
    }

    function test_a_signed_message_of_another_type_is_no_statement() public {
        for (uint256 i = 0; i < 3; ++i) {
            bytes memory message = prefix(network.prove(ROOT), 83);
            message[i] ^= 0x01;
            _expectRefused(network.signed(message), Malformed.selector);
        }
    }

    function test_a_quorum_is_more_than_two_thirds_of_the_shards() public {
        network.enter(5, new Committee(3, 3, 301));
        client = network.deployClient();
        network.setAbsent(2);
        _expectProofAccepted();
        network.setAbsent(1);
        _expectRefused(network.prove(ROOT), Signers.NoQuorum.selector);

        network.enter(5, new Committee(3, 3, 300));
        network.setAbsent(0);
        client = network.deployClient();
        network.setAbsent(2);
        _expectRefused(network.prove(ROOT), Signers.NoQuorum.selector);
    }

    function test_any_three_of_ten_may_be_absent_but_no_four(uint8[4] memory members) public {
        uint256 absent = 0;
        for (uint256 i = 0; i < 4; ++i) {
            network.setAbsent(absent);
            _expectProofAccepted();
            uint256 member = members[i] % 10;
            while ((absent >> member) & 1 == 1) member = (member + 1) % 10;
            absent |= 1 << member;
        }
        network.setAbsent(absent);
        _expectRefused(network.prove(ROOT), Signers.NoQuorum.selector);
    }

    function test_an_absent_member_cannot_be_left_out() public {
        network.setAbsent(0x0f);
        _expectRefused(bytes.concat(prefix(network.prove(ROOT), ABSENT - 2), hex"0000"), Signers.WrongSignature.selector);
    }

    function test_an_absent_member_cannot_be_named_twice() public {
        network.setAbsent(0x03);
        bytes memory proof = network.prove(ROOT);
        Bytes.copy(proof, ABSENT, proof, ABSENT + 100, 100);
        _expectRefused(proof, Signers.WrongAbsentMembers.selector);
    }

    function test_an_index_beyond_the_tree_is_refused() public {
        network.setAbsent(0x01);
        bytes memory proof = network.prove(ROOT);
        proof[ABSENT + 1] = 0x10;
        _expectRefused(proof, Signers.WrongAbsentMembers.selector);
    }

    function test_committees_of_any_size_sign() public {
        uint8[5] memory sizes = [1, 2, 8, 127, 129];
        for (uint256 i = 0; i < sizes.length; ++i) {
            network.enter(5, new Committee(4, sizes[i], 301));
            network.setAbsent(sizes[i] < 4 ? 0 : 1 << (sizes[i] - 1));
            client = network.deployClient();
            _expectProofAccepted();
        }
    }

    function test_every_byte_of_a_proof_matters() public {
        network.setAbsent(0x206);
        bytes32 sibling = keccak256("sibling");
        bytes32 root = keccak256(ROOT < sibling ? abi.encode(ROOT, sibling) : abi.encode(sibling, ROOT));
        _expectEveryByteToMatter(bytes.concat(network.prove(root), sibling), _requireStored);
    }

    function test_a_path_leads_from_each_blob_to_the_root() public {
        MockWalrusLightClient paths = new MockWalrusLightClient();
        bytes32[] memory ids = blobIds(5);
        bytes memory proof = network.prove(Walrus.rootOf(ids));
        Walrus.requireAllStored(client, Walrus.rootOf(ids), START, proof);
        for (uint256 i = 0; i < ids.length; ++i) {
            bytes memory withPath = abi.encodePacked(proof, paths.pathOf(ids, ids[i]));
            client.requireStored(ids[i], START, withPath);
            expectError(IWalrusLightClient.NotCovered.selector);
            client.requireStored(BLOB, START, withPath);
        }
    }

    function test_an_inner_node_does_not_pass_for_a_blob() public {
        bytes32 root = Walrus.rootOf(blobIds(2));
        bytes memory proof = network.prove(root);
        client.record(root, proof);
        expectError(IWalrusLightClient.NotCovered.selector);
        client.requireStored(root, START, proof);
        expectError(IWalrusLightClient.NotStoredLongEnough.selector);
        client.requireRecorded(root, 0, new bytes32[](0));
    }

    function test_a_record_outlasts_its_proof_and_only_grows() public {
        bytes32[] memory ids = blobIds(6);
        bytes32 root = Walrus.rootOf(ids);
        bytes32[] memory path = new MockWalrusLightClient().pathOf(ids, ids[3]);
        bytes memory proof = network.prove(root);
        vm.expectEmit();
        emit IWalrusLightClient.Recorded(root, START + 52 days);
        Walrus.record(client, root, proof);

        skip(1 days);
        vm.assertEq(client.record(root, network.proveUntil(root, 10)), START + 52 days);
        client.requireRecorded(ids[3], START + 52 days, path);
        expectError(IWalrusLightClient.NotStoredLongEnough.selector);
        client.requireRecorded(ids[3], START + 52 days + 1, path);
        expectError(IWalrusLightClient.NotStoredLongEnough.selector);
        client.requireRecorded(ids[2], START, path);

        client.record(root, network.prove(root));
        vm.assertEq(client.recordedUntil(root), clock() + 52 days);
    }

    function _requireStored(bytes memory proof) private pure returns (bytes memory) {
        return abi.encodeCall(IWalrusLightClient.requireStored, (BLOB, 0, proof));
    }
}
