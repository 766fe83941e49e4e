// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {MockWalrusLightClient} from "../../src/MockWalrusLightClient.sol";
import {StorageEscrow} from "../../src/StorageEscrow.sol";
import {Reentrant, Token, balanceIn} from "./Money.sol";
import {ROOT} from "./Network.sol";
import {clock, skip, vm} from "./Vm.sol";

/// @dev Uses the escrow at random, in four currencies, and keeps its own books. Every payer and keeper reenters when money moves.
/// Each action knows whether it must succeed, and reverts if the escrow disagrees.
contract Market {
    struct Books {
        uint256 funded;
        uint256 paid;
        // The seconds that proofs have covered, each counted once, and where they end.
        uint256 proven;
        uint256 provenUntil;
    }

    /// @dev Sends every proof and refund, as one who has copied them would.
    address public constant STRANGER = address(0x1003);

    MockWalrusLightClient public immutable client = new MockWalrusLightClient();
    StorageEscrow public immutable escrow = new StorageEscrow(client);
    address[4] public tokens;
    Reentrant[2] public users = [new Reentrant(), new Reentrant()];
    mapping(address token => uint256) public owed;
    mapping(uint256 id => Books) public books;

    StorageEscrow.Order[] private _orders;
    mapping(uint256 index => bool) private _closed;

    constructor() {
        tokens[1] = address(new Token(Token.Kind.TakesFee));
        tokens[2] = address(new Token(Token.Kind.ReturnsNothing));
        tokens[3] = address(new Token(Token.Kind.CallsBack));
        for (uint256 user = 0; user < 2; ++user) {
            vm.deal(_user(user), type(uint128).max);
            for (uint256 i = 1; i < 4; ++i) {
                Token(tokens[i]).mint(_user(user), type(uint128).max);
                vm.prank(_user(user));
                (bool approved,) = tokens[i].call(abi.encodeCall(Token.approve, (address(escrow), type(uint256).max)));
                assert(approved);
            }
        }
        for (uint8 i = 0; i < 4; ++i) {
            order(i, 1000, 200);
            endow(i, 1e9, 1000);
        }
    }

    function wait(uint16 minutes_) external {
        skip(uint256(minutes_ % 2000) * 60 + 1);
    }

    function settle(uint8 which, uint8 provenDays) external {
        uint256 index = which % _orders.length;
        StorageEscrow.Order memory terms = _orders[index];
        uint64 until = _prove(provenDays);
        bool due = !_closed[index] && clock() <= terms.deadline && until >= terms.until;
        _closeOrder(index, abi.encodeCall(StorageEscrow.settle, (terms, "")), due, terms.keeper);
    }

    function fund(uint8 which, uint64 amount) external {
        uint256 id = 1 + which % escrow.endowmentCount();
        books[id].funded += _deposit(_user(which), escrow.endowmentOf(id).token, amount, abi.encodeCall(StorageEscrow.fund, (id, amount)));
    }

    function claim(uint8 which, uint8 provenDays) external {
        uint256 id = 1 + which % escrow.endowmentCount();
        StorageEscrow.Endowment memory terms = escrow.endowmentOf(id);
        Books storage book = books[id];
        uint256 until = _prove(provenDays);
        uint256 from = book.provenUntil > clock() ? book.provenUntil : clock();
        if (until > from) (book.proven, book.provenUntil) = (book.proven + until - from, until);

        (bool succeeded, uint256 paid) = _payOut(STRANGER, abi.encodeCall(StorageEscrow.claim, (id, "")), terms.token, terms.keeper);
        book.paid += paid;
        if (until >= from + 1 days && terms.balance > 0) vm.assertTrue(succeeded);
    }

    function replaceKeeper(uint8 which, uint8 keeper) external {
        uint256 id = 1 + which % escrow.endowmentCount();
        vm.prank(escrow.endowmentOf(id).owner);
        escrow.replaceKeeper(id, _user(keeper), "");
    }

    /// @dev Freezes the client, and takes all money back. It is not one of the random actions.
    function closeEverything() external {
        client.freeze();
        skip(256 hours);
        for (uint256 index = 0; index < _orders.length; ++index) {
            _refund(index);
        }
        for (uint256 id = escrow.endowmentCount(); id > 0; --id) {
            StorageEscrow.Endowment memory terms = escrow.endowmentOf(id);
            (, uint256 paid) = _payOut(terms.owner, abi.encodeCall(StorageEscrow.withdraw, (id, terms.owner)), terms.token, terms.owner);
            vm.assertEq(paid, books[id].funded - books[id].paid);
        }
    }

    function refund(uint8 which) external {
        _refund(which % _orders.length);
    }

    function order(uint8 who, uint64 amount, uint8 hoursLeft) public {
        StorageEscrow.Order memory terms;
        (terms.payer, terms.keeper, terms.token, terms.amount) = (_user(who / 4), _user(who / 4 + 1), tokens[who % 4], amount);
        (terms.root, terms.size, terms.until) = (ROOT, uint64(_orders.length), clock() + 20 days);
        terms.deadline = clock() + uint64(hoursLeft) * 1 hours;
        terms.amount = _deposit(terms.payer, terms.token, amount, abi.encodeCall(StorageEscrow.order, (terms, "")));
        _orders.push(terms);
    }

    function endow(uint8 who, uint64 amount, uint32 rate) public {
        StorageEscrow.Endowment memory terms;
        (terms.owner, terms.keeper, terms.token, terms.balance) = (_user(who / 4), _user(who / 4 + 1), tokens[who % 4], amount);
        (terms.root, terms.ratePerDay, terms.notice) = (ROOT, uint128(rate) + 1, 1 days);
        uint256 arrived = _deposit(terms.owner, terms.token, amount, abi.encodeCall(StorageEscrow.endow, (terms, "")));
        books[escrow.endowmentCount()].funded = arrived;
    }

    function _refund(uint256 index) private {
        StorageEscrow.Order memory terms = _orders[index];
        bool due = !_closed[index] && clock() > terms.deadline;
        _closeOrder(index, abi.encodeCall(StorageEscrow.refund, (terms, terms.payer)), due, terms.payer);
    }

    function _closeOrder(uint256 index, bytes memory call, bool due, address receiver) private {
        (bool succeeded, uint256 paid) = _payOut(STRANGER, call, _orders[index].token, receiver);
        vm.assertTrue(succeeded == due);
        vm.assertEq(paid, due ? _orders[index].amount : 0);
        if (due) _closed[index] = true;
    }

    function _deposit(address payer, address token, uint256 amount, bytes memory call) private returns (uint256 arrived) {
        Reentrant(payable(payer)).arm(address(escrow), call);
        vm.prank(payer);
        (bool succeeded,) = address(escrow).call{value: token == address(0) ? amount : 0}(call);
        vm.assertTrue(succeeded);
        arrived = amount - _fee(token, amount);
        owed[token] += arrived;
    }

    /// @dev Whatever leaves the escrow must reach the receiver.
    function _payOut(address sender, bytes memory call, address token, address receiver) private returns (bool succeeded, uint256 paid) {
        (uint256 held, uint256 had) = (balanceIn(token, address(escrow)), balanceIn(token, receiver));
        Reentrant(payable(receiver)).arm(address(escrow), call);
        vm.prank(sender);
        (succeeded,) = address(escrow).call(call);
        paid = held - balanceIn(token, address(escrow));
        vm.assertEq(balanceIn(token, receiver) - had, paid - _fee(token, paid));
        owed[token] -= paid;
    }

    function _prove(uint8 provenDays) private returns (uint64 until) {
        until = clock() + uint64(provenDays % 53) * 1 days;
        client.storeRoot(ROOT, until);
    }

    function _fee(address token, uint256 amount) private view returns (uint256) {
        return token == address(0) ? 0 : Token(token).fee(amount);
    }

    function _user(uint256 number) private view returns (address) {
        return address(users[number % 2]);
    }
}
