// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {WalrusLightClient} from "../src/WalrusLightClient.sol";
import {Bytes} from "../src/internal/Bytes.sol";
import {Signers} from "../src/internal/Signers.sol";
import {ClientTest} from "./support/ClientTest.sol";
import {Committee} from "./support/Committee.sol";
import {MAX_AGE, ROOT, SHARDS, START, TRUSTING_PERIOD} from "./support/Network.sol";
import {expectError, skip, vm} from "./support/Vm.sol";

contract CommitteesTest is ClientTest {
    bytes private _checkpoint;
    bytes private _members;

    function test_an_unchanged_committee_needs_no_hand_over() public {
        network.enter(25, a);
        _expectProofAccepted();
        client.refresh(network.checkpoint());
        _expectHandOverRefused(network.handOverTo(a), a.members(), WalrusLightClient.SameCommittee.selector);
    }

    function test_a_hand_over_changes_the_committee_and_refreshes() public {
        skip(1 days);
        _handOver(b);
        (bytes32 current, uint32 since, bytes32 previous, uint32 previousSince, uint64 previousUntil) = client.committees();
        vm.assertEq(abi.encode(current, since, previous, previousSince), abi.encode(keccak256(b.summary()), 6, keccak256(a.summary()), 5));
        vm.assertEq(previousUntil, START + 1 days + TRUSTING_PERIOD);
        (, uint64 trustedUntil,,) = client.status();
        vm.assertEq(trustedUntil, previousUntil);

        network.enter(6, b);
        _expectProofAccepted();
        network.enter(6, a);
        _expectRefused(network.prove(ROOT), Signers.WrongCommittee.selector);
        _expectRefreshRefused(network.checkpoint(), Signers.WrongCommittee.selector);
    }

    function test_after_an_early_hand_over_the_old_committee_finishes_its_epoch() public {
        _handOver(b);
        skip(12 hours);
        _expectProofAccepted();
        client.refresh(network.checkpoint());
        _expectHandOverRefused(network.handOverTo(b), b.members(), WalrusLightClient.StaleCheckpoint.selector);
        network.enter(5, b);
        _expectRefused(network.prove(ROOT), Signers.WrongCommittee.selector);
    }

    function test_a_hand_over_may_be_older_than_the_newest_checkpoint_of_its_epoch() public {
        bytes memory handOver = network.handOverTo(b);
        skip(1 hours);
        client.refresh(network.checkpoint());
        client.handOver(handOver, b.members());
        (, uint64 trustedUntil, uint64 height,) = client.status();
        vm.assertEq(trustedUntil, START + 1 hours + TRUSTING_PERIOD);
        vm.assertEq(height, network.height());
    }

    function test_a_returning_committee_cannot_be_sent_back() public {
        bytes memory first = network.handOverTo(b);
        client.handOver(first, b.members());
        network.enter(7, b);
        _handOver(a);
        _expectProofAccepted();
        network.enter(7, a);
        _expectRefused(network.prove(ROOT), Signers.WrongCommittee.selector);

        network.enter(8, a);
        _expectProofAccepted();
        _expectHandOverRefused(first, b.members(), WalrusLightClient.EpochTooOld.selector);
        _handOver(b);
        network.enter(9, b);
        _expectProofAccepted();
    }

    function test_a_client_that_has_missed_a_whole_committee_does_not_go_back() public {
        bytes memory missed = network.handOverTo(b);
        network.enter(8, a);
        client.refresh(network.checkpoint());
        _expectHandOverRefused(missed, b.members(), WalrusLightClient.StaleCheckpoint.selector);
        _expectProofAccepted();
    }

    function test_retired_keys_lose_all_power_after_a_trusting_period() public {
        _handOver(b);
        skip(TRUSTING_PERIOD);
        network.enter(35, b);
        client.refresh(network.checkpoint());

        network.enter(5, a);
        _expectProofAccepted();
        _expectRefreshRefused(network.checkpoint(), WalrusLightClient.StaleCheckpoint.selector);
        skip(1);
        _expectRefused(network.prove(ROOT), WalrusLightClient.EpochTooOld.selector);
        bytes memory one = network.checkpoint();
        network.setHeight(network.height() - 1);
        bytes memory other = network.handOverTo(b);
        expectError(WalrusLightClient.EpochTooOld.selector);
        client.reportConflict(one, other);
    }

    function test_retired_keys_end_with_their_last_proofs_once_the_successor_has_signed() public {
        _handOver(b);
        network.enter(6, b);
        client.refresh(network.checkpoint());
        network.enter(5, a);
        skip(MAX_AGE + 60);
        _expectProofAccepted();
        skip(1);
        _expectRefused(network.prove(ROOT), WalrusLightClient.EpochTooOld.selector);
    }

    function test_retired_keys_cannot_prolong_their_own_trust() public {
        _handOver(b);
        skip(TRUSTING_PERIOD);
        client.refresh(network.checkpoint());
        skip(1);
        _expectRefreshRefused(network.checkpoint(), WalrusLightClient.EpochTooOld.selector);
    }

    function test_the_members_must_be_those_of_the_header() public {
        _expectHandOverRefused(network.checkpoint(), b.members(), WalrusLightClient.WrongMembers.selector);
        Committee other = new Committee(3, 10, SHARDS);
        _expectHandOverRefused(network.handOverTo(b), other.members(), WalrusLightClient.WrongMembers.selector);
    }

    function test_the_number_of_shards_cannot_change() public {
        Committee larger = new Committee(2, 10, SHARDS + 1);
        _expectHandOverRefused(network.handOverTo(larger), larger.members(), WalrusLightClient.WrongMembers.selector);
    }

    function test_a_key_cannot_be_replaced_with_its_opposite() public {
        bytes memory members = b.members();
        uint256 low = uint256(Bytes.word(members, 96));
        uint256 modulusLow = 0x64774b84f38512bf6730d2a0f6b0f6241eabfffeb153ffffb9feffffffffaaab;
        uint128 high = 0x1a0111ea397fe69a4b1ba7b6434bacd7 - uint128(bytes16(Bytes.word(members, 80))) - (low > modulusLow ? 1 : 0);
        unchecked {
            Bytes.copy(abi.encodePacked(high, modulusLow - low), 0, members, 80, 48);
        }
        _expectHandOverRefused(network.handOverTo(b), members, WalrusLightClient.WrongMembers.selector);
    }

    function test_a_header_must_name_the_committee_that_signs_it() public {
        _expectRefreshRefused(network.checkpointNaming(b.ledgerHash(), 0), Signers.WrongCommittee.selector);
    }

    function test_a_hand_over_needs_a_quorum() public {
        network.setAbsent(0x0f);
        _expectHandOverRefused(network.handOverTo(b), b.members(), Signers.NoQuorum.selector);
    }

    function test_every_byte_of_a_checkpoint_matters() public {
        _members = b.members();
        network.setAbsent(0x10);
        _expectEveryByteToMatter(network.handOverTo(b), _withCheckpoint);
    }

    function test_every_byte_of_the_members_matters() public {
        Committee next = new Committee(3, 2, SHARDS);
        _checkpoint = network.handOverTo(next);
        _expectEveryByteToMatter(next.members(), _withMembers);
    }

    function _handOver(Committee next) private {
        client.handOver(network.handOverTo(next), next.members());
    }

    function _expectHandOverRefused(bytes memory checkpoint, bytes memory members, bytes4 reason) private {
        expectError(reason);
        client.handOver(checkpoint, members);
    }

    function _withCheckpoint(bytes memory checkpoint) private view returns (bytes memory) {
        return abi.encodeCall(WalrusLightClient.handOver, (checkpoint, _members));
    }

    function _withMembers(bytes memory members) private view returns (bytes memory) {
        return abi.encodeCall(WalrusLightClient.handOver, (_checkpoint, members));
    }
}
