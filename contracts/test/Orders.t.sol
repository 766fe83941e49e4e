// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {IWalrusLightClient} from "../src/IWalrusLightClient.sol";
import {StorageEscrow} from "../src/StorageEscrow.sol";
import {Payments} from "../src/internal/Payments.sol";
import {EscrowTest} from "./support/EscrowTest.sol";
import {Token, balanceIn} from "./support/Money.sol";
import {ROOT, TRUSTING_PERIOD} from "./support/Network.sol";
import {expectError, skip, vm} from "./support/Vm.sol";

contract OrdersTest is EscrowTest {
    StorageEscrow.Order private _terms = _orderTerms(address(0));

    function test_a_proof_pays_the_keeper_once_whoever_sends_it() public {
        bytes32 id = keccak256(abi.encode(_terms));
        vm.expectEmit();
        emit StorageEscrow.Ordered(id, KEEPER, _terms, hex"00");
        vm.assertEq(_order(), id);

        skip(1 days);
        bytes memory proof = network.prove(ROOT);
        vm.prank(OTHER);
        escrow.settle(_terms, proof);
        _assertBalance(KEEPER, 1 ether);
        _assertBalance(OTHER, 0);
        vm.assertTrue(escrow.stateOf(id) == StorageEscrow.OrderState.Settled);
        _expectNoSettlement(proof, StorageEscrow.OrderNotOpen.selector);
        _expectNoOrder(StorageEscrow.OrderExists.selector);
        skip(1);
        _expectNoRefund(OWNER, StorageEscrow.OrderNotOpen.selector);
    }

    function test_only_the_right_proof_in_time_settles() public {
        _order();
        _expectNoSettlement(network.prove(keccak256("other")), IWalrusLightClient.NotCovered.selector);
        _expectNoSettlement(network.proveUntil(ROOT, 55), IWalrusLightClient.NotStoredLongEnough.selector);
        _terms.keeper = OTHER;
        _expectNoSettlement(network.prove(ROOT), StorageEscrow.OrderNotOpen.selector);
        _terms.keeper = KEEPER;
        skip(1 days + 1);
        _expectNoSettlement(network.prove(ROOT), StorageEscrow.DeadlinePassed.selector);
    }

    function test_after_the_deadline_anyone_refunds_the_payer() public {
        _order();
        skip(1 days);
        _expectNoRefund(OWNER, StorageEscrow.DeadlineNotPassed.selector);
        skip(1);
        _expectNoRefund(OTHER, StorageEscrow.NotPayer.selector);
        escrow.refund(_terms, OWNER);
        _assertBalance(OWNER, 1 ether);
        _expectNoRefund(OWNER, StorageEscrow.OrderNotOpen.selector);
    }

    function test_a_payer_who_cannot_receive_names_another_receiver() public {
        _terms.payer = address(this);
        _order();
        skip(2 days);
        _expectNoRefund(address(this), Payments.PaymentRefused.selector);
        _expectNoRefund(address(0), Payments.InvalidReceiver.selector);
        escrow.refund(_terms, OTHER);
        _assertBalance(OTHER, 1 ether);
    }

    function test_a_frozen_client_takes_no_orders_and_locks_none() public {
        _terms.deadline += 2 * TRUSTING_PERIOD;
        _order();
        skip(TRUSTING_PERIOD + 1);
        _expectNoSettlement(network.prove(ROOT), IWalrusLightClient.Frozen.selector);
        _expectNoOrder(IWalrusLightClient.Frozen.selector);
        vm.warp(_terms.deadline + 1);
        escrow.refund(_terms, OWNER);
        _assertBalance(OWNER, 1 ether);
    }

    function test_orders_that_would_lose_money_are_refused() public {
        _terms.amount = 2 ether;
        _expectNoOrder(Payments.WrongValue.selector);
        _terms = _orderTerms(_newToken(Token.Kind.Plain));
        _expectNoOrder(Payments.WrongValue.selector);
        _terms.keeper = address(escrow);
        _expectNoOrder(Payments.InvalidReceiver.selector);
        (_terms.payer, _terms.keeper) = (address(0), KEEPER);
        _expectNoOrder(Payments.InvalidReceiver.selector);
        _terms.payer = OWNER;
        skip(2 days);
        _expectNoOrder(StorageEscrow.DeadlinePassed.selector);
    }

    function test_an_order_is_for_the_amount_that_arrives() public {
        _terms.token = _newToken(Token.Kind.TakesFee);
        bytes32 id = escrow.order(_terms, "");
        _terms.amount = 0.99 ether;
        vm.assertEq(id, keccak256(abi.encode(_terms)));
        escrow.settle(_terms, network.prove(ROOT));
        vm.assertEq(balanceIn(_terms.token, address(escrow)), 0);
    }

    function test_a_token_that_answers_false_has_not_paid() public {
        _terms.token = _newToken(Token.Kind.ReturnsFalse);
        expectError(bytes4(keccak256("SafeERC20FailedOperation(address)")));
        escrow.order(_terms, "");
    }

    function _order() private returns (bytes32) {
        return escrow.order{value: 1 ether}(_terms, hex"00");
    }

    function _expectNoOrder(bytes4 reason) private {
        expectError(reason);
        _order();
    }

    function _expectNoSettlement(bytes memory proof, bytes4 reason) private {
        expectError(reason);
        escrow.settle(_terms, proof);
    }

    function _expectNoRefund(address to, bytes4 reason) private {
        expectError(reason);
        escrow.refund(_terms, to);
    }
}
