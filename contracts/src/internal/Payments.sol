// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {IERC20} from "@openzeppelin/contracts/token/ERC20/IERC20.sol";
import {SafeERC20} from "@openzeppelin/contracts/token/ERC20/utils/SafeERC20.sol";

/// @dev Moves an ERC-20, or the chain's own currency if the token is zero. Callers must exclude reentrancy.
library Payments {
    /// @notice The call's value must be the amount for the chain's own currency, and zero for a token.
    error WrongValue();
    /// @notice The money would be lost at this address.
    error InvalidReceiver();
    /// @notice The receiver has refused the payment.
    error PaymentRefused(address receiver);

    /// @dev Takes the amount from the caller, and returns what arrives. That is less if the token takes a fee.
    function collect(address token, uint256 amount) internal returns (uint256) {
        if (msg.value != (token == address(0) ? amount : 0)) revert WrongValue();
        if (token == address(0) || amount == 0) return amount;
        uint256 held = IERC20(token).balanceOf(address(this));
        SafeERC20.safeTransferFrom(IERC20(token), msg.sender, address(this), amount);
        return IERC20(token).balanceOf(address(this)) - held;
    }

    function pay(address token, address to, uint256 amount) internal {
        requireReceiver(to);
        if (amount == 0) return;
        if (token != address(0)) return SafeERC20.safeTransfer(IERC20(token), to, amount);
        bool accepted;
        // This copies no answer, which a receiver could make long at the sender's cost.
        assembly ("memory-safe") {
            accepted := call(gas(), to, amount, 0, 0, 0, 0)
        }
        if (!accepted) revert PaymentRefused(to);
    }

    function allow(address token, address spender, uint256 amount) internal {
        if (token != address(0)) SafeERC20.forceApprove(IERC20(token), spender, amount);
    }

    function requireReceiver(address to) internal view {
        if (to == address(0) || to == address(this)) revert InvalidReceiver();
    }
}
