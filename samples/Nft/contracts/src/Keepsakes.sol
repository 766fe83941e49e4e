// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {Ownable} from "@openzeppelin/contracts/access/Ownable.sol";
import {IERC165, IERC4906} from "@openzeppelin/contracts/interfaces/IERC4906.sol";
import {ERC721} from "@openzeppelin/contracts/token/ERC721/ERC721.sol";
import {Address} from "@openzeppelin/contracts/utils/Address.sol";
import {Base64} from "@openzeppelin/contracts/utils/Base64.sol";
import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {ReentrancyGuardTransient} from "@openzeppelin/contracts/utils/ReentrancyGuardTransient.sol";
import {Strings} from "@openzeppelin/contracts/utils/Strings.sol";
import {StorageEscrow} from "walrus/StorageEscrow.sol";
import {Walrus} from "walrus/Walrus.sol";

/// @title Tokens that are minted only for stored pictures, and whose price keeps them stored
/// @notice One payment buys a drop of pictures. A part orders their storage. The rest waits here, and becomes their endowment at the mint.
contract Keepsakes is ERC721, IERC4906, Ownable, ReentrancyGuardTransient {
    enum Stage {
        Unknown,
        Paid,
        Minted,
        Refunded
    }

    struct Picture {
        bytes32 blobId;
        string name;
    }

    /// @notice The keeper's terms, from `GET /v1/evm/quote`.
    struct Quote {
        uint256 amount;
        uint64 size;
        uint64 until;
        uint64 deadline;
        uint128 ratePerDay;
        uint64 notice;
    }

    struct Drop {
        Stage stage;
        uint8 count;
        uint64 firstToken;
        /// @dev Holds the order, and from the mint on the endowment.
        StorageEscrow escrow;
        bytes32 orderId;
        StorageEscrow.Order order;
        uint128 ratePerDay;
        uint64 notice;
        uint256 held;
        uint256 endowment;
    }

    uint256 public constant MAX_PICTURES = 50;
    uint256 public constant MAX_NAME_BYTES = 64;
    uint256 public constant MIN_ENDOWED_DAYS = 365;
    /// @notice A longer notice period would protect a keeper that has stopped working.
    uint256 public constant MAX_NOTICE = 60 days;
    /// @notice A mint needs storage for this long, which gives the keeper time to take the endowment on.
    uint256 public constant MIN_STORAGE = 1 days;

    /// @notice Its light client checks the proofs.
    StorageEscrow public escrow;
    address public keeper;
    /// @notice Where wallets read the pictures, without a slash at the end.
    string public gateway;
    /// @notice Drops have the ids from 1 to this number.
    uint256 public dropCount;

    uint64 private _lastToken;
    mapping(uint256 id => Drop) private _drops;
    mapping(uint256 token => Picture) private _pictures;

    event DropChanged(uint256 indexed id, Stage stage);
    event StorageChanged(StorageEscrow escrow, address keeper);

    error InvalidPictures();
    error PriceTooLow(uint256 least);
    error WrongStage(Stage stage);
    error NotBuyer();
    error TooEarly(uint64 deadline);
    error OwnerIsNeeded();

    constructor(address owner_, StorageEscrow escrow_, address keeper_, string memory gateway_)
        ERC721("Keepsakes", "KEEP")
        Ownable(owner_)
    {
        (escrow, keeper, gateway) = (escrow_, keeper_, gateway_);
    }

    /// @notice Orders the storage of the pictures. What the payment has beyond `quote.amount` is for their endowment.
    function pay(Picture[] calldata pictures, Quote calldata quote) external payable nonReentrant returns (uint256 id) {
        if (pictures.length == 0 || pictures.length > MAX_PICTURES) revert InvalidPictures();
        // The escrow would refuse a rate of zero, but only at the mint.
        if (quote.ratePerDay == 0 || quote.notice > MAX_NOTICE) revert StorageEscrow.InvalidEndowment();
        uint256 least = quote.amount + quote.ratePerDay * MIN_ENDOWED_DAYS;
        if (msg.value < least) revert PriceTooLow(least);

        id = ++dropCount;
        Drop storage drop = _drops[id];
        (drop.stage, drop.count, drop.firstToken, drop.escrow) = (Stage.Paid, uint8(pictures.length), _lastToken + 1, escrow);
        (drop.ratePerDay, drop.notice, drop.held) = (quote.ratePerDay, quote.notice, msg.value - quote.amount);
        for (uint256 i = 0; i < pictures.length; ++i) {
            if (bytes(pictures[i].name).length > MAX_NAME_BYTES) revert InvalidPictures();
            _pictures[++_lastToken] = pictures[i];
        }
        drop.order = StorageEscrow.Order({
            payer: msg.sender,
            keeper: keeper,
            token: address(0),
            amount: quote.amount,
            root: Walrus.rootOf(_blobIds(drop)),
            size: quote.size,
            until: quote.until,
            deadline: quote.deadline
        });
        emit DropChanged(id, Stage.Paid);
        drop.orderId = escrow.order{value: quote.amount}(drop.order, _contents(drop));
    }

    /// @notice Mints the drop for its buyer and endows it, if the proof shows that every picture is stored.
    /// Once the order is settled, anyone may send it. Before that, it would take the buyer's right to a refund.
    function mint(uint256 id, bytes calldata proof) external nonReentrant {
        Drop storage drop = _at(id, Stage.Paid);
        Walrus.requireAllStored(escrow.client(), drop.order.root, uint64(block.timestamp + MIN_STORAGE), proof);
        StorageEscrow.OrderState state = drop.escrow.stateOf(drop.orderId);
        if (state != StorageEscrow.OrderState.Settled && msg.sender != drop.order.payer) revert NotBuyer();

        StorageEscrow.Endowment memory terms;
        (terms.owner, terms.keeper, terms.root, terms.size) = (address(this), keeper, drop.order.root, drop.order.size);
        (terms.ratePerDay, terms.notice, terms.balance) = (drop.ratePerDay, drop.notice, drop.held);
        // The order pays for its own time, unless it can no longer be settled. Time that is not proven may never be stored.
        if (state == StorageEscrow.OrderState.Settled) {
            terms.paidUntil = drop.order.until;
        } else if (block.timestamp <= drop.order.deadline) {
            terms.paidUntil = uint64(Math.min(drop.order.until, escrow.client().storedUntil(drop.order.root, proof)));
        }
        (drop.stage, drop.escrow, drop.held) = (Stage.Minted, escrow, 0);
        emit DropChanged(id, Stage.Minted);
        drop.endowment = escrow.endow{value: terms.balance}(terms, _contents(drop));
        for (uint256 i = 0; i < drop.count; ++i) {
            _safeMint(drop.order.payer, drop.firstToken + i);
        }
    }

    /// @notice After the order's deadline, the buyer of a drop that is not minted gets back all that the keeper has not earned.
    function refund(uint256 id) external nonReentrant {
        Drop storage drop = _at(id, Stage.Paid);
        if (msg.sender != drop.order.payer) revert NotBuyer();
        if (block.timestamp <= drop.order.deadline) revert TooEarly(drop.order.deadline);

        uint256 held = drop.held;
        (drop.stage, drop.held) = (Stage.Refunded, 0);
        emit DropChanged(id, Stage.Refunded);
        if (drop.escrow.stateOf(drop.orderId) == StorageEscrow.OrderState.Open) drop.escrow.refund(drop.order, msg.sender);
        Address.sendValue(payable(msg.sender), held);
    }

    function setGateway(string calldata gateway_) external onlyOwner {
        gateway = gateway_;
        emit BatchMetadataUpdate(1, type(uint256).max);
    }

    /// @notice Replaces the keeper, or an escrow whose light client is frozen. `migrate` brings older drops along.
    function setStorage(StorageEscrow escrow_, address keeper_) external onlyOwner {
        if (address(escrow_) != address(escrow) && !escrow.client().isFrozen()) revert StorageEscrow.NotFrozen();
        // A wrong address could never be corrected.
        if (escrow_.client().isFrozen()) revert StorageEscrow.InvalidClient();
        (escrow, keeper) = (escrow_, keeper_);
        emit StorageChanged(escrow_, keeper_);
    }

    /// @notice Takes an endowment to the current escrow, which needs its old light client to be frozen, and to the current keeper.
    function migrate(uint256 id) external onlyOwner nonReentrant {
        Drop storage drop = _at(id, Stage.Minted);
        if (address(drop.escrow) != address(escrow)) {
            (drop.endowment, drop.escrow) = (drop.escrow.moveTo(drop.endowment, escrow, _contents(drop)), escrow);
        }
        StorageEscrow.Endowment memory endowment = escrow.endowmentOf(drop.endowment);
        address named = endowment.nextKeeper == address(0) ? endowment.keeper : endowment.nextKeeper;
        if (named != keeper) escrow.replaceKeeper(drop.endowment, keeper, _contents(drop));
    }

    /// @dev Only the owner can take the endowments away from a frozen light client.
    function renounceOwnership() public pure override {
        revert OwnerIsNeeded();
    }

    function dropOf(uint256 id) external view returns (Drop memory) {
        return _drops[id];
    }

    function picturesOf(uint256 id) external view returns (Picture[] memory pictures) {
        pictures = new Picture[](_drops[id].count);
        for (uint256 i = 0; i < pictures.length; ++i) {
            pictures[i] = _pictures[_drops[id].firstToken + i];
        }
    }

    /// @notice The metadata is in the URI itself, so only the picture needs a gateway.
    function tokenURI(uint256 token) public view override returns (string memory) {
        _requireOwned(token);
        Picture storage picture = _pictures[token];
        string memory image = Strings.escapeJSON(string.concat(gateway, "/v1/blobs/", Walrus.toText(picture.blobId)));
        string memory json = string.concat("{\"name\":\"", Strings.escapeJSON(picture.name), "\",\"image\":\"", image, "\"}");
        return string.concat("data:application/json;base64,", Base64.encode(bytes(json)));
    }

    /// @dev ERC-4906 tells wallets to read the metadata again when the gateway changes.
    function supportsInterface(bytes4 interfaceId) public view override(ERC721, IERC165) returns (bool) {
        return interfaceId == 0x49064906 || super.supportsInterface(interfaceId);
    }

    function _at(uint256 id, Stage stage) private view returns (Drop storage drop) {
        drop = _drops[id];
        if (drop.stage != stage) revert WrongStage(drop.stage);
    }

    function _blobIds(Drop storage drop) private view returns (bytes32[] memory blobIds) {
        blobIds = new bytes32[](drop.count);
        for (uint256 i = 0; i < blobIds.length; ++i) {
            blobIds[i] = _pictures[drop.firstToken + i].blobId;
        }
    }

    /// @dev Tells the keeper what the root covers: a zero byte, and the blob ids.
    function _contents(Drop storage drop) private view returns (bytes memory) {
        return abi.encodePacked(uint8(0), _blobIds(drop));
    }
}
