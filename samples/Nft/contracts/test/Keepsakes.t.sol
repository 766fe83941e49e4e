// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {Ownable} from "@openzeppelin/contracts/access/Ownable.sol";
import {IERC721Errors} from "@openzeppelin/contracts/interfaces/draft-IERC6093.sol";
import {Base64} from "@openzeppelin/contracts/utils/Base64.sol";
import {IWalrusLightClient} from "walrus/IWalrusLightClient.sol";
import {MockWalrusLightClient} from "walrus/MockWalrusLightClient.sol";
import {StorageEscrow} from "walrus/StorageEscrow.sol";
import {clock, expectError, skip, vm} from "walrus-test/Vm.sol";
import {Keepsakes} from "../src/Keepsakes.sol";

contract KeepsakesTest {
    address private constant BUYER = address(0xb0b);
    address private constant KEEPER = address(0x1ce);
    uint256 private constant ORDER = 5000;
    uint128 private constant RATE = 100;
    uint256 private constant PRICE = ORDER + 400 * RATE;

    MockWalrusLightClient private client = new MockWalrusLightClient();
    StorageEscrow private escrow = new StorageEscrow(client);
    Keepsakes private nft = new Keepsakes(address(this), escrow, KEEPER, "https://a.example");
    bytes32[] private blobIds = [bytes32(uint256(1) << 250), bytes32(0)];
    uint64 private until = clock() + 50 days;

    function setUp() public {
        vm.deal(BUYER, PRICE);
        vm.prank(BUYER);
        nft.pay{value: PRICE}(_pictures("Two"), _quote(RATE));
    }

    function test_a_stored_drop_is_minted_for_its_buyer_once() public {
        _settleAndMint();
        vm.assertEq(nft.balanceOf(BUYER), 2);
        expectError(Keepsakes.WrongStage.selector);
        nft.mint(1, "");
    }

    function test_a_drop_with_a_picture_that_is_not_stored_is_not_minted() public {
        client.store(blobIds[0], until);
        expectError(IWalrusLightClient.NotCovered.selector);
        nft.mint(1, "");
        expectError(IERC721Errors.ERC721NonexistentToken.selector);
        nft.tokenURI(1);
    }

    function test_storage_that_ends_within_a_day_is_not_enough() public {
        client.storeAll(blobIds, clock() + 1 days - 1);
        expectError(IWalrusLightClient.NotStoredLongEnough.selector);
        nft.mint(1, "");
    }

    function test_the_rest_of_the_price_pays_for_the_time_after_the_order() public {
        _settleAndMint();
        vm.assertEq(address(nft).balance, 0);
        client.storeAll(blobIds, until + 30 days);
        escrow.claim(nft.dropOf(1).endowment, "");
        vm.assertEq(KEEPER.balance, ORDER + 30 * RATE);
        vm.assertEq(address(escrow).balance, 370 * RATE);
    }

    function test_an_expired_order_has_paid_for_no_time_and_only_its_buyer_mints() public {
        client.storeAll(blobIds, until);
        skip(1 days);
        expectError(Keepsakes.NotBuyer.selector);
        nft.mint(1, "");
        _mintAsBuyer();
        vm.assertEq(escrow.claim(1, ""), 49 * RATE);
    }

    function test_a_mint_before_the_settlement_pays_for_no_time_twice() public {
        client.storeAll(blobIds, until);
        _mintAsBuyer();
        escrow.settle(nft.dropOf(1).order, "");
        expectError(StorageEscrow.NothingToClaim.selector);
        escrow.claim(1, "");
    }

    function test_an_open_order_counts_only_for_the_time_that_is_proven() public {
        client.storeAll(blobIds, until - 47 days);
        _mintAsBuyer();
        vm.assertEq(escrow.endowmentOf(1).paidUntil, until - 47 days);
    }

    function test_a_keeper_that_is_named_again_stays() public {
        _settleAndMint();
        nft.setStorage(escrow, address(0xbee));
        nft.migrate(1);
        nft.setStorage(escrow, KEEPER);
        nft.migrate(1);
        skip(7 days);
        vm.assertEq(escrow.endowmentOf(1).keeper, KEEPER);
    }

    function test_a_payment_needs_pictures_short_names_and_a_year_of_endowment() public {
        expectError(Keepsakes.PriceTooLow.selector);
        nft.pay{value: ORDER + 365 * RATE - 1}(_pictures("Two"), _quote(RATE));
        expectError(StorageEscrow.InvalidEndowment.selector);
        nft.pay{value: PRICE}(_pictures("Two"), _quote(0));
        expectError(Keepsakes.InvalidPictures.selector);
        nft.pay{value: PRICE}(_pictures(new string(65)), _quote(RATE));
        expectError(Keepsakes.InvalidPictures.selector);
        nft.pay{value: PRICE}(new Keepsakes.Picture[](0), _quote(RATE));
        expectError(Keepsakes.InvalidPictures.selector);
        nft.pay{value: PRICE}(new Keepsakes.Picture[](51), _quote(RATE));
    }

    function test_only_the_buyer_is_refunded_after_the_deadline_and_in_full() public {
        skip(1 hours);
        expectError(Keepsakes.TooEarly.selector);
        _refund();
        skip(1);
        expectError(Keepsakes.NotBuyer.selector);
        nft.refund(1);
        client.freeze();
        _refund();
        vm.assertEq(BUYER.balance, PRICE);
        expectError(Keepsakes.WrongStage.selector);
        _refund();
        expectError(Keepsakes.WrongStage.selector);
        nft.mint(1, "");
    }

    function test_a_stranger_who_refunds_the_order_first_locks_nothing() public {
        skip(2 hours);
        escrow.refund(nft.dropOf(1).order, BUYER);
        _refund();
        vm.assertEq(BUYER.balance, PRICE);
    }

    function test_a_refund_leaves_the_keeper_what_it_has_earned() public {
        client.storeAll(blobIds, until);
        escrow.settle(nft.dropOf(1).order, "");
        skip(2 hours);
        _refund();
        vm.assertEq(BUYER.balance, PRICE - ORDER);
    }

    function test_metadata_escapes_the_name_and_follows_the_gateway() public {
        _settleAndMint();
        nft.setGateway("https://b.example");
        bytes memory json =
            "{\"name\":\"A \\\"b\\\"\",\"image\":\"https://b.example/v1/blobs/BAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA\"}";
        vm.assertEq(bytes(nft.tokenURI(1)), abi.encodePacked("data:application/json;base64,", Base64.encode(json)));
        vm.assertTrue(nft.supportsInterface(0x49064906) && nft.supportsInterface(0x5b5e139f));
    }

    function test_an_endowment_leaves_only_a_frozen_light_client() public {
        _settleAndMint();
        StorageEscrow successor = new StorageEscrow(new MockWalrusLightClient());
        expectError(StorageEscrow.NotFrozen.selector);
        nft.setStorage(successor, address(0xbee));
        client.freeze();
        expectError(StorageEscrow.InvalidClient.selector);
        nft.setStorage(escrow, KEEPER);
        nft.setStorage(successor, address(0xbee));
        nft.migrate(1);
        skip(7 days);
        StorageEscrow.Endowment memory moved = successor.endowmentOf(nft.dropOf(1).endowment);
        vm.assertEq(moved.balance, PRICE - ORDER);
        vm.assertEq(moved.keeper, address(0xbee));
    }

    function test_a_paid_drop_is_minted_with_a_new_light_client() public {
        client.freeze();
        MockWalrusLightClient next = new MockWalrusLightClient();
        next.storeAll(blobIds, until);
        nft.setStorage(new StorageEscrow(next), KEEPER);
        _mintAsBuyer();
        vm.assertEq(address(nft.escrow()).balance, PRICE - ORDER);
    }

    function test_only_the_owner_replaces_anything() public {
        expectError(Keepsakes.OwnerIsNeeded.selector);
        nft.renounceOwnership();
        nft.transferOwnership(BUYER);
        expectError(Ownable.OwnableUnauthorizedAccount.selector);
        nft.setGateway("");
        expectError(Ownable.OwnableUnauthorizedAccount.selector);
        nft.setStorage(escrow, BUYER);
        expectError(Ownable.OwnableUnauthorizedAccount.selector);
        nft.migrate(1);
    }

    function _settleAndMint() private {
        client.storeAll(blobIds, until);
        escrow.settle(nft.dropOf(1).order, "");
        nft.mint(1, "");
    }

    function _mintAsBuyer() private {
        vm.prank(BUYER);
        nft.mint(1, "");
    }

    function _refund() private {
        vm.prank(BUYER);
        nft.refund(1);
    }

    function _pictures(string memory secondName) private view returns (Keepsakes.Picture[] memory pictures) {
        pictures = new Keepsakes.Picture[](2);
        (pictures[0], pictures[1]) = (Keepsakes.Picture(blobIds[0], "A \"b\""), Keepsakes.Picture(blobIds[1], secondName));
    }

    function _quote(uint128 rate) private view returns (Keepsakes.Quote memory) {
        uint64 deadline = until - 50 days + 1 hours;
        return Keepsakes.Quote({amount: ORDER, size: 1 << 21, until: until, deadline: deadline, ratePerDay: rate, notice: 7 days});
    }
}
