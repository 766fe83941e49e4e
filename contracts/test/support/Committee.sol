// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {Blake2b} from "../../src/internal/Blake2b.sol";
import {Bls} from "../../src/internal/Bls.sol";
import {Bytes} from "../../src/internal/Bytes.sol";
import {littleEndian} from "./Encoding.sol";

/// @dev A committee that knows its secret keys. It follows the specification, and shares only the hash functions with the contracts.
contract Committee {
    uint256 private constant GROUP_ORDER = 0x73eda753299d7d483339d80809a1d80553bda402fffe5bfeffffffff00000001;
    bytes private constant GENERATOR = hex"0000000000000000000000000000000017f1d3a73197d7942695638c4fa9ac0f"
        hex"c3688c4f9774b905a14e3a3f171bac586c55e83ff97a1aeffb3af00adb22c6bb"
        hex"0000000000000000000000000000000008b3f481e3aaa0f1a09e30ed741d8ae4"
        hex"fcf5e095d5d00af600db18cb2c04b3edd03cc744a2888ae40caa232946c5e7e1";

    bytes public members;
    bytes32 public ledgerHash;
    bytes public summary;

    uint256 private _seed;
    uint256 private _count;
    uint256 private _shards;
    uint256 private _width = 1;
    // Node 1 is the root, and node i has the children 2i and 2i + 1.
    mapping(uint256 node => bytes32) private _tree;

    /// @dev The seed decides the keys. The members share the shards equally, and the first ones get the rest.
    constructor(uint256 seed, uint256 count, uint256 shards) {
        (_seed, _count, _shards) = (seed, count, shards);
        uint8 depth = 0;
        for (; _width < count; _width *= 2) {
            ++depth;
        }
        bytes memory list;
        bytes memory ledger = count < 128 ? littleEndian(count, 1) : abi.encodePacked(uint8(128 + count % 128), uint8(count / 128));
        for (uint256 i = 0; i < count; ++i) {
            bytes32 id = bytes32(i << 240) | (keccak256(abi.encode("node", i)) >> 16);
            list = bytes.concat(list, id, _leaf(i));
            ledger = bytes.concat(ledger, id, _compressed(_secret(i)), littleEndian(_weight(i), 2));
            _tree[_width + i] = keccak256(_leaf(i));
        }
        for (uint256 node = _width - 1; node > 0; --node) {
            _tree[node] = keccak256(abi.encode(_tree[2 * node], _tree[2 * node + 1]));
        }
        members = list;
        ledgerHash = Blake2b.hash(ledger);
        summary = abi.encodePacked(_key(_sum(0)), _tree[1], ledgerHash, depth);
    }

    /// @dev The `Signers` of a message. Bit i of `absent` is set if member i does not sign.
    function sign(bytes memory message, uint256 absent) external view returns (bytes memory) {
        bytes memory entries;
        bool[] memory known = new bool[](2 * _width);
        for (uint256 i = 0; i < _count; ++i) {
            known[_width + i] = (absent >> i) & 1 == 1;
            if (known[_width + i]) entries = abi.encodePacked(entries, uint16(i), _leaf(i));
        }
        uint16 count = uint16(entries.length / 100);
        for (uint256 level = _width; level > 1; level /= 2) {
            for (uint256 node = level; node < 2 * level; ++node) {
                if (!known[node]) continue;
                known[node / 2] = true;
                if (!known[node ^ 1]) entries = bytes.concat(entries, _tree[node ^ 1]);
            }
        }
        return abi.encodePacked(_multiply(address(0x0e), Bls.hashToG2(message), _sum(absent)), summary, count, entries);
    }

    function _secret(uint256 member) private view returns (uint256) {
        return uint256(keccak256(abi.encode(_seed, member))) % GROUP_ORDER;
    }

    function _weight(uint256 member) private view returns (uint16) {
        return uint16(_shards / _count + (member < _shards % _count ? 1 : 0));
    }

    function _leaf(uint256 member) private view returns (bytes memory) {
        return abi.encodePacked(_key(_secret(member)), _weight(member));
    }

    function _sum(uint256 absent) private view returns (uint256 sum) {
        for (uint256 i = 0; i < _count; ++i) {
            if ((absent >> i) & 1 == 0) sum = addmod(sum, _secret(i), GROUP_ORDER);
        }
    }

    function _key(uint256 secret) private view returns (bytes memory) {
        return _multiply(address(0x0c), GENERATOR, secret);
    }

    /// @dev The sign flag says that y is larger than that of the opposite key.
    function _compressed(uint256 secret) private view returns (bytes memory x) {
        bytes memory key = _key(secret);
        x = Bytes.slice(key, 0, 48);
        x[0] |= Bytes.word(key, 48) > Bytes.word(_key(GROUP_ORDER - secret), 48) ? bytes1(0xa0) : bytes1(0x80);
    }

    function _multiply(address precompile, bytes memory point, uint256 factor) private view returns (bytes memory product) {
        (bool accepted, bytes memory padded) = precompile.staticcall(abi.encodePacked(point, factor));
        assert(accepted && padded.length == point.length);
        for (uint256 offset = 16; offset < padded.length; offset += 64) {
            product = bytes.concat(product, Bytes.slice(padded, offset, 48));
        }
    }
}
