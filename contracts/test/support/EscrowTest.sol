// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {StorageEscrow} from "../../src/StorageEscrow.sol";
import {ClientTest} from "./ClientTest.sol";
import {Token} from "./Money.sol";
import {ROOT, START} from "./Network.sol";
import {vm} from "./Vm.sol";

/// @dev An escrow on a real light client. The test itself pays, and sends the proofs.
abstract contract EscrowTest is ClientTest {
    address internal constant OWNER = address(0x1001);
    address internal constant KEEPER = address(0x1002);
    address internal constant OTHER = address(0x1003);

    StorageEscrow internal escrow;

    function setUp() public virtual override {
        super.setUp();
        escrow = new StorageEscrow(client);
    }

    function _newToken(Token.Kind kind) internal returns (address) {
        Token token = new Token(kind);
        token.mint(address(this), 1000 ether);
        (bool approved,) = address(token).call(abi.encodeCall(Token.approve, (address(escrow), 1000 ether)));
        vm.assertTrue(approved);
        return address(token);
    }

    function _orderTerms(address token) internal pure returns (StorageEscrow.Order memory) {
        return StorageEscrow.Order(OWNER, KEEPER, token, 1 ether, ROOT, 1 << 20, START + 50 days, START + 1 days);
    }

    function _endowmentTerms(address token) internal pure returns (StorageEscrow.Endowment memory) {
        return StorageEscrow.Endowment(OWNER, KEEPER, token, ROOT, 1 << 20, 1 ether, 7 days, 0, 100 ether, address(0), 0);
    }

    function _assertBalance(address holder, uint256 expected) internal view {
        vm.assertEq(holder.balance, expected);
    }
}
