// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {IWalrusLightClient} from "../src/IWalrusLightClient.sol";
import {MockWalrusLightClient} from "../src/MockWalrusLightClient.sol";
import {StorageEscrow} from "../src/StorageEscrow.sol";
import {Walrus} from "../src/Walrus.sol";
import {WalrusLightClient} from "../src/WalrusLightClient.sol";
import {Blob, Reader} from "./support/Blobs.sol";
import {Committee} from "./support/Committee.sol";
import {blobIds} from "./support/Encoding.sol";
import {EscrowTest} from "./support/EscrowTest.sol";
import {Token} from "./support/Money.sol";
import {BLOB, ROOT, SHARDS, START} from "./support/Network.sol";
import {vm} from "./support/Vm.sol";

contract Minter {
    IWalrusLightClient private immutable _client;
    mapping(bytes32 blobId => address) private _owners;

    constructor(IWalrusLightClient client) {
        _client = client;
    }

    function mintUnchecked(bytes32 blobId) external {
        _owners[blobId] = msg.sender;
    }

    function mint(bytes32 blobId, bytes32[] calldata path) external {
        Walrus.requireRecorded(_client, blobId, uint64(block.timestamp + 30 days), path);
        _owners[blobId] = msg.sender;
    }
}

/// @dev Isolation makes each call a transaction of its own, with cold storage and the cost of its calldata. `forge test -vv` prints them.
/// forge-config: default.isolate = true
contract GasTest is EscrowTest {
    event log_named_uint(string key, uint256 val); // solhint-disable-line event-name-capwords

    function test_gas_with_10_members() public {
        _measure({members: 10, absent: 0x092, handOverLimit: 320_000});
    }

    function test_gas_with_100_members() public {
        // Evenly spread members need the most siblings. These 33 hold 99 of the 301 shards.
        uint256 absent = 0;
        for (uint256 member = 1; member < 100; member += 3) {
            absent |= 1 << member;
        }
        _measure({members: 100, absent: absent, handOverLimit: 820_000});
    }

    function test_gas_of_an_order() public {
        bytes memory contents = bytes.concat(hex"01", BLOB);
        _check("order", _send(address(escrow), 1 ether, abi.encodeCall(StorageEscrow.order, (_orderTerms(address(0)), contents))), 100_000);
        StorageEscrow.Order memory terms = _orderTerms(_newToken(Token.Kind.Plain));
        _check("first order in a token", _send(address(escrow), 0, abi.encodeCall(StorageEscrow.order, (terms, contents))), 100_000);
    }

    function test_gas_of_a_mint_from_a_record() public {
        _check("mint of a recorded blob, above a plain one", _mintSurcharge(1), 10_000);
        // Each level of the path adds 512 gas as calldata alone.
        _check("mint of one of 20 recorded blobs, above a plain one", _mintSurcharge(20), 13_000);
    }

    function test_gas_of_32_bytes_of_10_megabytes() public {
        _check("32 bytes, 301 shards", _read(301, 5_000_000), 90_000);
        _check("32 bytes, 1000 shards", _read(1000, 46 * 100_000), 90_000);
        _check("32 bytes of two symbols, 1000 shards", _read(1000, 46 * 100_000 + 30), 90_000);
    }

    function _measure(uint256 members, uint256 absent, uint256 handOverLimit) private {
        network.enter(5, new Committee(1, members, SHARDS));
        client = network.deployClient();
        escrow = new StorageEscrow(client);
        StorageEscrow.Order memory terms = _orderTerms(address(0));
        escrow.order{value: terms.amount}(terms, "");

        _check("requireStored", _ask(abi.encodeCall(IWalrusLightClient.requireStored, (BLOB, START, network.prove(ROOT)))), 260_000);
        _check("requireAllStored, 1000 blobs", _requireAllStored(), 260_000);
        _check("settle", _send(address(escrow), 0, abi.encodeCall(StorageEscrow.settle, (terms, network.prove(ROOT)))), 320_000);
        _check("refresh", _ask(abi.encodeCall(WalrusLightClient.refresh, (network.checkpoint()))), 260_000);

        network.setAbsent(absent);
        _check("requireAllStored, a third absent", _requireAllStored(), 400_000);
        Committee next = new Committee(2, members, SHARDS);
        bytes memory handOver = abi.encodeCall(WalrusLightClient.handOver, (network.handOverTo(next), next.members()));
        _check("first handOver, a third absent", _ask(handOver), handOverLimit);
    }

    function _requireAllStored() private returns (uint256) {
        bytes32 root = Walrus.rootOf(blobIds(1000));
        return _ask(abi.encodeCall(IWalrusLightClient.requireAllStored, (root, START, network.prove(root))));
    }

    function _mintSurcharge(uint256 count) private returns (uint256) {
        bytes32[] memory ids = blobIds(count);
        client.record(Walrus.rootOf(ids), network.prove(Walrus.rootOf(ids)));
        bytes memory mint = abi.encodeCall(Minter.mint, (ids[0], new MockWalrusLightClient().pathOf(ids, ids[0])));
        address minter = address(new Minter(client));
        return _send(minter, 0, mint) - _send(minter, 0, abi.encodeCall(Minter.mintUnchecked, (BLOB)));
    }

    function _read(uint16 shards, uint256 offset) private returns (uint256) {
        network.enter(5, new Committee(1, 4, shards));
        Reader reader = new Reader(network.deployClient());
        (bytes32 blobId, bytes memory proof) = new Blob(shards, 10_000_000).prove(offset, 32);
        return _send(address(reader), 0, abi.encodeCall(Reader.read, (blobId, offset, 32, proof)));
    }

    function _ask(bytes memory call) private returns (uint256) {
        return _send(address(client), 0, call);
    }

    function _send(address target, uint256 value, bytes memory call) private returns (uint256 used) {
        (bool succeeded,) = target.call{value: value}(call);
        used = vm.lastCallGas().used;
        vm.assertTrue(succeeded);

        // No transaction costs less (EIP-7623). A read would, if it were not measured as a transaction.
        uint256 least = 21_000;
        for (uint256 i = 0; i < call.length; ++i) {
            least += call[i] == 0 ? 10 : 40;
        }
        vm.assertLe(least, used);
    }

    function _check(string memory name, uint256 used, uint256 limit) private {
        emit log_named_uint(name, used);
        vm.assertLe(used, limit);
    }
}
