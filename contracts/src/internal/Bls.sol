// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {Bytes} from "./Bytes.sol";
import {Precompiles} from "./Precompiles.sol";

/// @dev BLS12-381 signatures with keys in G1, on the precompiles of EIP-2537. Callers give coordinates of 48 bytes; the precompiles
/// take them padded to 64.
library Bls {
    /// @dev The input of a G1 addition: the sum so far, then room for the next key.
    struct Sum {
        bytes buffer;
    }

    uint256 internal constant KEY_LENGTH = 96;
    uint256 internal constant SIGNATURE_LENGTH = 192;

    // The domain tag, followed by its length.
    bytes private constant DOMAIN = "BLS_SIG_BLS12381G2_XMD:SHA-256_SSWU_RO_NUL_\x2b";
    // The field's modulus p, and (p - 1) / 2.
    uint256 private constant P_HIGH = 0x1a0111ea397fe69a4b1ba7b6434bacd7;
    uint256 private constant P_LOW = 0x64774b84f38512bf6730d2a0f6b0f6241eabfffeb153ffffb9feffffffffaaab;
    uint256 private constant HALF_HIGH = 0x0d0088f51cbff34d258dd3db21a5d66b;
    uint256 private constant HALF_LOW = 0xb23ba5c279c2895fb39869507b587b120f55ffff58a9ffffdcff7fffffffd555;
    bytes private constant GENERATOR = hex"0000000000000000000000000000000017f1d3a73197d7942695638c4fa9ac0f"
        hex"c3688c4f9774b905a14e3a3f171bac586c55e83ff97a1aeffb3af00adb22c6bb"
        hex"0000000000000000000000000000000008b3f481e3aaa0f1a09e30ed741d8ae4"
        hex"fcf5e095d5d00af600db18cb2c04b3edd03cc744a2888ae40caa232946c5e7e1";

    /// @notice A key is not a point of the curve.
    error InvalidKey();

    function emptySum() internal pure returns (Sum memory) {
        return Sum(new bytes(256));
    }

    /// @dev A sum that starts at minus the key.
    function negated(bytes memory data, uint256 offset) internal pure returns (Sum memory sum) {
        sum = emptySum();
        bytes memory buffer = sum.buffer;
        _pad(data, offset, buffer, 0);
        assembly ("memory-safe") {
            let y := add(buffer, 96)
            let low := mload(add(y, 32))
            mstore(y, sub(sub(P_HIGH, mload(y)), gt(low, P_LOW)))
            mstore(add(y, 32), sub(P_LOW, low))
        }
    }

    /// @dev This checks that the key is on the curve, but not its subgroup. The ledger checks that when a key is registered.
    function add(Sum memory sum, bytes memory data, uint256 offset) internal view {
        _pad(data, offset, sum.buffer, 128);
        if (!Precompiles.tryRun(Precompiles.G1_ADD, sum.buffer, 0, 128)) revert InvalidKey();
    }

    function toKey(Sum memory sum) internal pure returns (bytes memory) {
        return bytes.concat(Bytes.slice(sum.buffer, 16, 48), Bytes.slice(sum.buffer, 80, 48));
    }

    /// @dev Writes a key's 48 compressed bytes. They name only this key if `add` accepts it: x is then below p, and y is one of two roots.
    function compress(bytes memory data, uint256 offset, bytes memory target, uint256 to) internal pure {
        assembly ("memory-safe") {
            let x := add(add(data, 32), offset)
            let high := shr(128, mload(add(x, 48)))
            let isLarger := or(gt(high, HALF_HIGH), and(eq(high, HALF_HIGH), gt(mload(add(x, 64)), HALF_LOW)))
            let start := add(add(target, 32), to)
            mcopy(start, x, 48)
            mstore8(start, or(byte(0, mload(x)), or(0x80, shl(5, isLarger))))
        }
    }

    /// @dev Whether e(-key, H(message)) · e(generator, signature) = 1. The pairing checks the subgroup of every point.
    function verify(Sum memory negatedKey, bytes memory message, bytes memory data, uint256 offset) internal view returns (bool) {
        bytes memory signature = new bytes(256);
        bytes32 infinity = keccak256(signature);
        _pad(data, offset, signature, 0);
        _pad(data, offset + 96, signature, 128);
        // Under keys that cancel out, this would sign everything.
        if (keccak256(signature) == infinity) return false;

        bytes memory pairs = bytes.concat(Bytes.slice(negatedKey.buffer, 0, 128), hashToG2(message), GENERATOR, signature);
        return Precompiles.tryRun(Precompiles.PAIRING, pairs, 0, 32) && Bytes.word(pairs, 0) == bytes32(uint256(1));
    }

    /// @dev `hash_to_curve` of RFC 9380, with padded coordinates.
    function hashToG2(bytes memory message) internal view returns (bytes memory) {
        bytes32[8] memory uniform = _expand(message);
        bytes memory points = new bytes(512);
        for (uint256 i = 0; i < 2; ++i) {
            bytes memory point = new bytes(256);
            Bytes.copy(_reduce(uniform[4 * i], uniform[4 * i + 1]), 0, point, 0, 64);
            Bytes.copy(_reduce(uniform[4 * i + 2], uniform[4 * i + 3]), 0, point, 64, 64);
            // The input is the buffer's first half, and the answer fills all of it.
            assembly ("memory-safe") {
                mstore(point, 128)
            }
            Precompiles.run(Precompiles.MAP_TO_G2, point, 0, 256);
            Bytes.copy(point, 0, points, 256 * i, 256);
        }
        Precompiles.run(Precompiles.G2_ADD, points, 0, 256);
        return Bytes.slice(points, 0, 256);
    }

    /// @dev `expand_message_xmd` with SHA-256, to 256 bytes.
    function _expand(bytes memory message) private pure returns (bytes32[8] memory blocks) {
        bytes memory domain = DOMAIN;
        bytes32 seed = sha256(abi.encodePacked(bytes32(0), bytes32(0), message, uint16(256), uint8(0), domain));
        bytes32 last = 0;
        for (uint8 i = 0; i < 8; ++i) {
            last = sha256(abi.encodePacked(seed ^ last, i + 1, domain));
            blocks[i] = last;
        }
    }

    /// @dev A buffer whose first 64 bytes are the number modulo p.
    function _reduce(bytes32 high, bytes32 low) private view returns (bytes memory buffer) {
        buffer = abi.encodePacked(uint256(64), uint256(1), uint256(64), high, low, uint8(1), P_HIGH, P_LOW);
        Precompiles.run(Precompiles.MODEXP, buffer, 0, 64);
    }

    /// @dev Copies two coordinates, and puts 16 zero bytes before each.
    function _pad(bytes memory data, uint256 offset, bytes memory target, uint256 to) private pure {
        assembly ("memory-safe") {
            let source := add(add(data, 32), offset)
            let start := add(add(target, 32), to)
            mstore(start, shr(128, mload(source)))
            mstore(add(start, 32), mload(add(source, 16)))
            mstore(add(start, 64), shr(128, mload(add(source, 48))))
            mstore(add(start, 96), mload(add(source, 64)))
        }
    }
}
