// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

/// @dev Calls precompiles. A missing one is an empty account, where every call succeeds, so the length of each answer is checked.
library Precompiles {
    address internal constant MODEXP = address(0x05);
    address internal constant BLAKE2F = address(0x09);
    address internal constant G1_ADD = address(0x0b);
    address internal constant G2_ADD = address(0x0d);
    address internal constant PAIRING = address(0x0f);
    address internal constant MAP_TO_G2 = address(0x11);

    /// @notice This chain lacks a precompile that Walrus needs.
    error MissingPrecompile(address precompile);
    /// @notice The precompile ran out of gas, or this chain has disabled it.
    error PrecompileFailed(address precompile);

    /// @dev Sends the buffer, and writes the answer of `length` bytes back into it at `offset`. False if the input is refused.
    function tryRun(address precompile, bytes memory buffer, uint256 offset, uint256 length) internal view returns (bool accepted) {
        uint256 answered;
        // A refusal burns all the gas that is passed. But with a fixed limit, a change of prices could end a contract for good.
        assembly ("memory-safe") {
            accepted := staticcall(gas(), precompile, add(buffer, 32), mload(buffer), add(add(buffer, 32), offset), length)
            answered := returndatasize()
        }
        if (accepted && answered != length) revert MissingPrecompile(precompile);
    }

    /// @dev The same, for input that is always valid.
    function run(address precompile, bytes memory buffer, uint256 offset, uint256 length) internal view {
        if (!tryRun(precompile, buffer, offset, length)) revert PrecompileFailed(precompile);
    }
}
