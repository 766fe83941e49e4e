// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

/// @dev The cheat codes of forge that these tests use.
interface Vm {
    struct Gas {
        uint64 limit;
        uint64 used;
        uint64 memoryUsed;
        int64 refunded;
        uint64 remaining;
    }

    function warp(uint256 time) external;
    function deal(address account, uint256 balance) external;
    function prank(address sender) external;
    function mockCall(address target, bytes calldata prefix, bytes calldata answer) external;
    function mockCallRevert(address target, bytes calldata prefix, bytes calldata reason) external;
    function clearMockedCalls() external;
    function expectRevert(bytes calldata reason) external;
    function expectPartialRevert(bytes4 selector) external;
    function expectEmit() external;
    function getBlockTimestamp() external view returns (uint256);
    function lastCallGas() external view returns (Gas memory);
    function assertEq(uint256 actual, uint256 expected) external pure;
    function assertEq(bytes32 actual, bytes32 expected) external pure;
    function assertEq(address actual, address expected) external pure;
    function assertEq(bytes calldata actual, bytes calldata expected) external pure;
    function assertLe(uint256 actual, uint256 limit) external pure;
    function assertTrue(bool condition) external pure;
    function assertFalse(bool condition) external pure;
}

// solhint-disable-next-line const-name-snakecase
Vm constant vm = Vm(address(uint160(uint256(keccak256("hevm cheat code")))));

function clock() view returns (uint64) {
    return uint64(vm.getBlockTimestamp());
}

function skip(uint256 duration) {
    vm.warp(clock() + duration);
}

/// @dev The next call must revert with this error, whatever its arguments.
function expectError(bytes4 selector) {
    vm.expectPartialRevert(selector);
}
