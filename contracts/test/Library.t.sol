// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {IWalrusLightClient} from "../src/IWalrusLightClient.sol";
import {MockWalrusLightClient} from "../src/MockWalrusLightClient.sol";
import {Walrus} from "../src/Walrus.sol";
import {BlobBytes} from "../src/internal/BlobBytes.sol";
import {BlobTree} from "../src/internal/BlobTree.sol";
import {Malformed} from "../src/internal/Bytes.sol";
import {Blob, Reader} from "./support/Blobs.sol";
import {blobIds, flipped, prefix} from "./support/Encoding.sol";
import {expectError, vm} from "./support/Vm.sol";

contract LibraryTest {
    // The blob of 30 bytes in the worked examples of the data plane.
    bytes32 private constant EXAMPLE = 0x6fc21186022aad77efea930a97984f78bd71ffdff9e1e66acf8f64095cc5193b;
    bytes private constant EXAMPLE_SIZE = hex"011e00000000000000f2c01ff5b693b65ece0fcfc71b2e09892587961ee607bb4109060946be6247b3";

    MockWalrusLightClient private _mock = new MockWalrusLightClient();
    Reader private _reader = new Reader(_mock);

    function covers(bytes32 root, bytes32 blobId, bytes32[] calldata path) external pure returns (bool) {
        return Walrus.covers(root, blobId, path);
    }

    function test_an_id_as_text() public pure {
        vm.assertEq(bytes(Walrus.toText(EXAMPLE)), "b8IRhgIqrXfv6pMKl5hPeL1x_9_54eZqz49kCVzFGTs");
    }

    function test_the_size_of_a_blob() public {
        vm.assertEq(_reader.sizeOf(EXAMPLE, EXAMPLE_SIZE), 30);
        expectError(BlobBytes.WrongBlob.selector);
        _reader.sizeOf(EXAMPLE, flipped(EXAMPLE_SIZE, 1));
        expectError(Malformed.selector);
        _reader.sizeOf(EXAMPLE, bytes.concat(EXAMPLE_SIZE, hex"00"));
    }

    function test_any_range_can_be_read(uint8 shards, uint16 size, uint16 offset, uint8 length) public {
        _mock.setShards(4 + shards % 14);
        uint256 blobSize = 200 + size % 3000;
        uint256 start = offset % blobSize;
        uint256 count = 1 + length % (blobSize - start < 40 ? blobSize - start : 40);
        Blob blob = new Blob(_mock.shards(), blobSize);
        (bytes32 blobId, bytes memory proof) = blob.prove(start, count);
        vm.assertEq(_reader.read(blobId, start, count, proof), blob.content(start, count));
    }

    function test_a_range_must_end_within_the_blob() public {
        vm.assertEq(_reader.read(EXAMPLE, 30, 0, EXAMPLE_SIZE), "");
        expectError(BlobBytes.OutOfRange.selector);
        _reader.read(EXAMPLE, 30, 1, EXAMPLE_SIZE);
        expectError(BlobBytes.OutOfRange.selector);
        _reader.read(EXAMPLE, type(uint256).max, 2, EXAMPLE_SIZE);
    }

    function test_every_byte_of_a_read_across_two_rows_matters() public {
        _mock.setShards(7);
        // Rows have 5 symbols of 4 bytes.
        Blob blob = new Blob(7, 60);
        (bytes32 blobId, bytes memory proof) = blob.prove(18, 4);
        vm.assertEq(_reader.read(blobId, 18, 4, proof), blob.content(18, 4));
        for (uint256 i = 0; i < proof.length; ++i) {
            expectError(i == 0 ? Malformed.selector : BlobBytes.WrongBlob.selector);
            _reader.read(blobId, 18, 4, flipped(proof, i));
            expectError(Malformed.selector);
            _reader.read(blobId, 18, 4, prefix(proof, i));
        }
        expectError(BlobBytes.WrongBlob.selector);
        _reader.read(blobId, 14, 4, proof);
        expectError(BlobBytes.WrongBlob.selector);
        _reader.read(blobId, 38, 4, proof);
    }

    function test_a_root_ignores_order_and_repetitions() public pure {
        bytes32[] memory ids = blobIds(3);
        bytes32 expected = _parent(_parent(_leaf(ids[0]), _leaf(ids[1])), _leaf(ids[2]));
        vm.assertEq(Walrus.rootOf(ids), expected);

        bytes32[] memory mixed = new bytes32[](5);
        (mixed[0], mixed[1], mixed[2], mixed[3], mixed[4]) = (ids[2], ids[0], ids[2], ids[1], ids[0]);
        vm.assertEq(Walrus.rootOf(mixed), expected);
        vm.assertEq(mixed[0], ids[2]);
        vm.assertEq(Walrus.rootOf(blobIds(1)), _leaf(ids[0]));
        vm.assertEq(Walrus.rootOf(ids[0]), _leaf(ids[0]));
    }

    function test_no_blobs_have_no_root() public {
        expectError(BlobTree.NoBlobs.selector);
        _mock.storeAll(blobIds(0), 1);
    }

    function test_a_path_covers_its_own_blob_only(uint8 count, uint8 index) public view {
        bytes32[] memory ids = blobIds(1 + count % 40);
        bytes32[] memory path = _mock.pathOf(ids, ids[index % ids.length]);
        vm.assertTrue(this.covers(Walrus.rootOf(ids), ids[index % ids.length], path));
        vm.assertFalse(this.covers(Walrus.rootOf(ids), EXAMPLE, path));
    }

    function test_the_mock_confirms_what_it_is_told_until_it_freezes() public {
        bytes32[] memory ids = blobIds(3);
        bytes32 root = _mock.storeAll(ids, 100);
        _mock.requireStored(ids[1], 100, "");
        _mock.record(root, "");
        _mock.requireRecorded(ids[2], 100, _mock.pathOf(ids, ids[2]));
        expectError(IWalrusLightClient.NotCovered.selector);
        _mock.requireStored(EXAMPLE, 0, "");
        _mock.store(EXAMPLE, 50);
        expectError(IWalrusLightClient.NotStoredLongEnough.selector);
        _mock.requireStored(EXAMPLE, 51, "");
        _mock.freeze();
        expectError(IWalrusLightClient.Frozen.selector);
        _mock.requireAllStored(root, 0, "");
    }

    function _leaf(bytes32 blobId) private pure returns (bytes32) {
        return keccak256(abi.encode(blobId));
    }

    function _parent(bytes32 a, bytes32 b) private pure returns (bytes32) {
        return keccak256(a < b ? abi.encode(a, b) : abi.encode(b, a));
    }
}
