// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {ReentrancyGuardTransient} from "@openzeppelin/contracts/utils/ReentrancyGuardTransient.sol";
import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {IWalrusLightClient} from "./IWalrusLightClient.sol";
import {Payments} from "./internal/Payments.sol";

/// @title Holds money, and pays keepers for storage that they prove
/// @notice An order pays once, and an endowment pays for as long as it lasts. A token of zero is the chain's own currency.
/// Tokens whose balances shrink by themselves are not supported. `contents` and `size` only inform the keeper.
contract StorageEscrow is ReentrancyGuardTransient {
    enum OrderState {
        Unknown,
        Open,
        Settled,
        Refunded
    }

    struct Order {
        address payer;
        address keeper;
        address token;
        uint256 amount;
        bytes32 root;
        uint64 size;
        uint64 until;
        uint64 deadline;
    }

    struct Endowment {
        address owner;
        address keeper;
        address token;
        bytes32 root;
        uint64 size;
        uint128 ratePerDay;
        uint64 notice;
        uint64 paidUntil;
        uint256 balance;
        address nextKeeper;
        uint64 nextKeeperFrom;
    }

    /// @notice The light client whose proofs release money.
    IWalrusLightClient public immutable client;
    /// @notice The state of the order whose terms have this hash.
    mapping(bytes32 id => OrderState) public stateOf;
    /// @notice Endowments have the ids from 1 to this number.
    uint256 public endowmentCount;

    mapping(uint256 id => Endowment) private _endowments;

    /// @notice `terms` has the amount that arrived. Settling and refunding need exactly these terms.
    event Ordered(bytes32 indexed id, address indexed keeper, Order terms, bytes contents);
    event Settled(bytes32 indexed id);
    event Refunded(bytes32 indexed id);
    /// @notice The keeper is named for a new endowment, or to take one over.
    event Endowed(uint256 indexed id, address indexed keeper, bytes contents);
    event Funded(uint256 indexed id, uint256 amount);
    event Claimed(uint256 indexed id, address indexed keeper, uint256 paid, uint64 paidUntil);
    event Closed(uint256 indexed id);

    /// @notice There is no contract at the light client's address.
    error InvalidClient();
    /// @notice An order with these terms was placed before. Change one of them, such as the deadline.
    error OrderExists();
    error OrderNotOpen(OrderState state);
    error DeadlinePassed();
    error DeadlineNotPassed();
    /// @notice Only the payer can send a refund elsewhere.
    error NotPayer();
    /// @notice An endowment needs a rate, and starts without a next keeper.
    error InvalidEndowment();
    /// @notice There is no such endowment, or it is closed.
    error UnknownEndowment();
    error NotOwner();
    /// @notice The proof shows no unpaid time, or the endowment is empty.
    error NothingToClaim();
    /// @notice An endowment can leave only a frozen light client.
    error NotFrozen();

    constructor(IWalrusLightClient client_) {
        if (address(client_).code.length == 0) revert InvalidClient();
        client = client_;
    }

    /// @notice Takes the amount from the caller. `terms.payer` gets the refund, and may be somebody else.
    function order(Order memory terms, bytes calldata contents) external payable nonReentrant returns (bytes32 id) {
        Payments.requireReceiver(terms.payer);
        Payments.requireReceiver(terms.keeper);
        if (block.timestamp > terms.deadline) revert DeadlinePassed();
        _requireLiveClient();

        terms.amount = Payments.collect(terms.token, terms.amount);
        id = keccak256(abi.encode(terms));
        if (stateOf[id] != OrderState.Unknown) revert OrderExists();
        stateOf[id] = OrderState.Open;
        emit Ordered(id, terms.keeper, terms, contents);
    }

    /// @notice Pays the keeper for a proof that reaches `terms.until`, whoever sends it.
    function settle(Order calldata terms, bytes calldata proof) external nonReentrant {
        emit Settled(_closeOrder(terms, OrderState.Settled));
        if (block.timestamp > terms.deadline) revert DeadlinePassed();
        client.requireAllStored(terms.root, terms.until, proof);
        Payments.pay(terms.token, terms.keeper, terms.amount);
    }

    /// @notice After the deadline, anyone can send the money back to the payer, and the payer can send it anywhere.
    function refund(Order calldata terms, address to) external nonReentrant {
        emit Refunded(_closeOrder(terms, OrderState.Refunded));
        if (block.timestamp <= terms.deadline) revert DeadlineNotPassed();
        if (to != terms.payer && msg.sender != terms.payer) revert NotPayer();
        Payments.pay(terms.token, to, terms.amount);
    }

    /// @notice Takes `terms.balance` from the caller, which may be zero. The endowment pays for time after `terms.paidUntil`.
    function endow(Endowment memory terms, bytes calldata contents) external payable nonReentrant returns (uint256 id) {
        Payments.requireReceiver(terms.owner);
        Payments.requireReceiver(terms.keeper);
        if (terms.ratePerDay == 0 || terms.nextKeeper != address(0) || terms.nextKeeperFrom != 0) revert InvalidEndowment();
        _requireLiveClient();

        terms.balance = Payments.collect(terms.token, terms.balance);
        id = ++endowmentCount;
        _endowments[id] = terms;
        emit Endowed(id, terms.keeper, contents);
    }

    /// @notice Adds the caller's money to an endowment.
    function fund(uint256 id, uint256 amount) external payable nonReentrant {
        Endowment storage endowment = _existing(id);
        uint256 arrived = Payments.collect(endowment.token, amount);
        endowment.balance += arrived;
        emit Funded(id, arrived);
    }

    /// @notice Pays the keeper for the unpaid time from now to the proof's safe date, as far as the balance goes. Anyone may send it.
    function claim(uint256 id, bytes calldata proof) external nonReentrant returns (uint256 paid) {
        Endowment storage endowment = _existing(id);
        uint256 from = Math.max(endowment.paidUntil, block.timestamp);
        uint256 proven = Math.saturatingSub(client.storedUntil(endowment.root, proof), from);
        paid = Math.min(proven * endowment.ratePerDay / 1 days, endowment.balance);
        if (paid == 0) revert NothingToClaim();

        // Only the time that was paid for is used up. Otherwise strangers could round the keeper's pay away with many small claims.
        endowment.paidUntil = uint64(from + Math.ceilDiv(paid * 1 days, endowment.ratePerDay));
        endowment.balance -= paid;
        address keeper = _keeperOf(endowment);
        emit Claimed(id, keeper, paid, endowment.paidUntil);
        Payments.pay(endowment.token, keeper, paid);
    }

    /// @notice The owner names a keeper, who takes over after the notice period. This replaces one who has not taken over yet.
    function replaceKeeper(uint256 id, address keeper, bytes calldata contents) external nonReentrant {
        Endowment storage endowment = _owned(id);
        Payments.requireReceiver(keeper);
        endowment.keeper = _keeperOf(endowment);
        endowment.nextKeeper = keeper;
        endowment.nextKeeperFrom = uint64(Math.min(block.timestamp + endowment.notice, type(uint64).max));
        emit Endowed(id, keeper, contents);
    }

    /// @notice The owner takes the balance out, once the light client is frozen.
    function withdraw(uint256 id, address to) external nonReentrant {
        Endowment memory closed = _closeEndowment(id);
        Payments.pay(closed.token, to, closed.balance);
    }

    /// @notice The owner moves the endowment to another escrow, once the light client is frozen. Paid time stays paid.
    /// A keeper who has not taken over yet must be named again there.
    function moveTo(uint256 id, StorageEscrow successor, bytes calldata contents) external nonReentrant returns (uint256 newId) {
        Endowment memory moved = _closeEndowment(id);
        (moved.nextKeeper, moved.nextKeeperFrom) = (address(0), 0);
        Payments.allow(moved.token, address(successor), moved.balance);
        newId = successor.endow{value: moved.token == address(0) ? moved.balance : 0}(moved, contents);
        Payments.allow(moved.token, address(successor), 0);
    }

    /// @notice The endowment with the keeper of this moment. All fields are zero if it is unknown or closed.
    function endowmentOf(uint256 id) public view returns (Endowment memory endowment) {
        endowment = _endowments[id];
        if (_hasTakenOver(_endowments[id])) {
            (endowment.keeper, endowment.nextKeeper, endowment.nextKeeperFrom) = (endowment.nextKeeper, address(0), 0);
        }
    }

    function _closeOrder(Order calldata terms, OrderState state) private returns (bytes32 id) {
        id = keccak256(abi.encode(terms));
        if (stateOf[id] != OrderState.Open) revert OrderNotOpen(stateOf[id]);
        stateOf[id] = state;
    }

    function _closeEndowment(uint256 id) private returns (Endowment memory endowment) {
        _owned(id);
        if (!client.isFrozen()) revert NotFrozen();
        endowment = endowmentOf(id);
        delete _endowments[id];
        emit Closed(id);
    }

    function _existing(uint256 id) private view returns (Endowment storage endowment) {
        endowment = _endowments[id];
        if (endowment.owner == address(0)) revert UnknownEndowment();
    }

    function _owned(uint256 id) private view returns (Endowment storage endowment) {
        endowment = _existing(id);
        if (msg.sender != endowment.owner) revert NotOwner();
    }

    function _keeperOf(Endowment storage endowment) private view returns (address) {
        return _hasTakenOver(endowment) ? endowment.nextKeeper : endowment.keeper;
    }

    function _hasTakenOver(Endowment storage endowment) private view returns (bool) {
        return endowment.nextKeeper != address(0) && block.timestamp >= endowment.nextKeeperFrom;
    }

    function _requireLiveClient() private view {
        if (client.isFrozen()) revert IWalrusLightClient.Frozen();
    }
}
