// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {IWalrusLightClient} from "../src/IWalrusLightClient.sol";
import {WalrusLightClient} from "../src/WalrusLightClient.sol";
import {Signers} from "../src/internal/Signers.sol";
import {ClientTest} from "./support/ClientTest.sol";
import {BLOB, ROOT, START, TRUSTING_PERIOD} from "./support/Network.sol";
import {clock, expectError, skip, vm} from "./support/Vm.sol";

contract FreezingTest is ClientTest {
    function test_an_idle_client_freezes_for_good() public {
        skip(TRUSTING_PERIOD);
        client.record(ROOT, network.prove(ROOT));
        skip(1);
        _expectFrozen();
    }

    function test_refreshing_keeps_a_client_alive() public {
        for (uint32 epoch = 15; epoch <= 125; epoch += 10) {
            skip(10 days);
            network.enter(epoch, a);
            client.refresh(network.checkpoint());
        }
        _expectProofAccepted();
        (bool frozen, uint64 trustedUntil, uint64 height, uint32 newest) = client.status();
        vm.assertEq(abi.encode(frozen, trustedUntil, height, newest), abi.encode(false, clock() + TRUSTING_PERIOD, network.height(), 125));
    }

    function test_trust_counts_from_the_header_and_not_from_the_call() public {
        skip(1 days);
        bytes memory checkpoint = network.checkpoint();
        skip(20 days);
        client.refresh(checkpoint);
        (, uint64 trustedUntil,,) = client.status();
        vm.assertEq(trustedUntil, START + 1 days + TRUSTING_PERIOD);
    }

    function test_only_a_newer_checkpoint_refreshes() public {
        bytes memory older = network.checkpoint();
        network.enter(6, a);
        bytes memory newer = network.checkpoint();
        client.refresh(newer);
        _expectRefreshRefused(newer, WalrusLightClient.StaleCheckpoint.selector);
        _expectRefreshRefused(older, WalrusLightClient.StaleCheckpoint.selector);
        network.enter(5, a);
        _expectRefreshRefused(network.checkpoint(), WalrusLightClient.StaleCheckpoint.selector);
    }

    function test_a_header_may_be_a_minute_ahead() public {
        network.setClockAhead(60_999);
        client.refresh(network.checkpoint());
        network.setClockAhead(61_000);
        _expectRefreshRefused(network.checkpoint(), WalrusLightClient.DatedAhead.selector);
    }

    function test_a_header_of_another_network_is_refused() public {
        network.setId(keccak256("another"));
        _expectRefreshRefused(network.checkpoint(), WalrusLightClient.WrongNetwork.selector);
    }

    function test_two_headers_of_one_height_freeze_the_client() public {
        client.record(ROOT, network.prove(ROOT));
        bytes memory one = network.checkpoint();
        // A forged header need not have a plausible time.
        network.setClockAhead(1e12);
        client.reportConflict(one, _atTheSameHeight());
        network.setClockAhead(0);
        _expectFrozen();
    }

    function test_a_forged_hand_over_is_a_conflict_even_after_it_was_accepted() public {
        bytes memory forged = network.handOverTo(b);
        client.handOver(forged, b.members());
        client.reportConflict(forged, _atTheSameHeight());
        vm.assertTrue(client.isFrozen());
    }

    function test_strangers_cannot_freeze_the_client() public {
        bytes memory one = network.checkpoint();
        network.setAbsent(0x01);
        _expectNoConflict(one, _atTheSameHeight(), WalrusLightClient.NoConflict.selector);
        _expectNoConflict(one, network.checkpoint(), WalrusLightClient.NoConflict.selector);

        one = network.checkpoint();
        skip(1);
        network.setAbsent(0x0f);
        _expectNoConflict(one, _atTheSameHeight(), Signers.NoQuorum.selector);
        network.setAbsent(0);
        network.enter(5, b);
        _expectNoConflict(_atTheSameHeight(), one, Signers.WrongCommittee.selector);
        network.enter(5, a);
        network.setId(keccak256("another"));
        _expectNoConflict(one, _atTheSameHeight(), WalrusLightClient.WrongNetwork.selector);
    }

    function _atTheSameHeight() private returns (bytes memory) {
        network.setHeight(network.height() - 1);
        return network.checkpoint();
    }

    function _expectNoConflict(bytes memory one, bytes memory other, bytes4 reason) private {
        expectError(reason);
        client.reportConflict(one, other);
    }

    function _expectFrozen() private {
        (bool frozen,,,) = client.status();
        vm.assertTrue(frozen && client.isFrozen());
        vm.assertEq(client.recordedUntil(ROOT), 0);
        _expectRefused(network.prove(ROOT), IWalrusLightClient.Frozen.selector);
        _expectRefreshRefused(network.checkpoint(), IWalrusLightClient.Frozen.selector);
        (bytes memory handOver, bytes memory members) = (network.handOverTo(b), b.members());
        expectError(IWalrusLightClient.Frozen.selector);
        client.handOver(handOver, members);
        expectError(IWalrusLightClient.Frozen.selector);
        client.requireRecorded(BLOB, 0, new bytes32[](0));
    }
}
