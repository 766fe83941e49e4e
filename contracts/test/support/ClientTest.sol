// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {WalrusLightClient} from "../../src/WalrusLightClient.sol";
import {Committee} from "./Committee.sol";
import {flipped, prefix} from "./Encoding.sol";
import {Network, ROOT, SHARDS, START} from "./Network.sol";
import {expectError, vm} from "./Vm.sol";

/// @dev A client that has started in epoch 5 with committee A. Both committees have 10 members.
abstract contract ClientTest {
    Committee internal a;
    Committee internal b;
    Network internal network;
    WalrusLightClient internal client;

    /// @notice The client took bytes that were changed at this position.
    error Accepted(uint256 position);

    function setUp() public virtual {
        vm.warp(START);
        a = new Committee(1, 10, SHARDS);
        b = new Committee(2, 10, SHARDS);
        network = new Network(a);
        client = network.deployClient();
    }

    function _expectProofAccepted() internal view {
        client.storedUntil(ROOT, network.prove(ROOT));
    }

    function _expectRefused(bytes memory proof, bytes4 reason) internal {
        expectError(reason);
        client.storedUntil(ROOT, proof);
    }

    function _expectRefreshRefused(bytes memory checkpoint, bytes4 reason) internal {
        expectError(reason);
        client.refresh(checkpoint);
    }

    /// @dev The client must refuse the call if the bytes are changed anywhere, cut short or made longer, and accept it otherwise.
    function _expectEveryByteToMatter(bytes memory data, function(bytes memory) view returns (bytes memory) toCall) internal {
        for (uint256 i = 0; i < data.length; ++i) {
            if (_accepts(toCall(flipped(data, i))) || _accepts(toCall(prefix(data, i)))) revert Accepted(i);
        }
        vm.assertFalse(_accepts(toCall(bytes.concat(data, hex"00"))));
        vm.assertFalse(_accepts(toCall(bytes.concat(data, bytes32(0)))));
        vm.assertTrue(_accepts(toCall(data)));
    }

    /// @dev A precompile that refuses a point burns all gas, hence the limit.
    function _accepts(bytes memory call) private returns (bool accepted) {
        (accepted,) = address(client).call{gas: 600_000}(call);
    }
}
