// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {Blake2b} from "./Blake2b.sol";
import {Bytes, Malformed} from "./Bytes.sol";

/// @dev Checks a blob's size and bytes against its id.
library BlobBytes {
    /// @dev The blob's bytes fill a matrix of symbols row by row. Each row has a tree, and so have the rows' roots.
    struct Matrix {
        uint256 columns;
        uint256 symbolSize;
        uint256 depth;
    }

    // Encoding type, size and metadata root: the preimage of the blob id.
    uint256 private constant SIZE_PROOF = 41;
    bytes1 private constant RS2 = 0x01;

    /// @notice The proof does not hash to the blob id.
    error WrongBlob();
    /// @notice The range ends after the blob, which has `size` bytes.
    error OutOfRange(uint64 size);

    function sizeOf(bytes32 blobId, bytes memory proof) internal view returns (uint64) {
        if (proof.length != SIZE_PROOF) revert Malformed();
        return _size(blobId, proof);
    }

    function read(bytes32 blobId, uint256 shards, uint256 offset, uint256 length, bytes memory proof)
        internal
        view
        returns (bytes memory data)
    {
        Matrix memory matrix;
        {
            uint64 size = _size(blobId, proof);
            if (offset > size || length > size - offset) revert OutOfRange(size);
            matrix = _matrix(shards, size);
        }
        uint256 stride = matrix.symbolSize + 64 * matrix.depth + 32;
        {
            uint256 symbols = length == 0 ? 0 : (offset + length - 1) / matrix.symbolSize - offset / matrix.symbolSize + 1;
            if (proof.length != SIZE_PROOF + symbols * stride) revert Malformed();
        }

        data = new bytes(length);
        for (uint256 start = SIZE_PROOF; length > 0; start += stride) {
            _requireSymbol(matrix, offset / matrix.symbolSize, proof, start);
            uint256 skipped = offset % matrix.symbolSize;
            uint256 taken = matrix.symbolSize - skipped < length ? matrix.symbolSize - skipped : length;
            Bytes.copy(proof, start + skipped, data, data.length - length, taken);
            offset += taken;
            length -= taken;
        }
    }

    function _size(bytes32 blobId, bytes memory proof) private view returns (uint64) {
        if (proof.length < SIZE_PROOF || proof[0] != RS2) revert Malformed();
        if (Blake2b.hash(Bytes.slice(proof, 0, SIZE_PROOF)) != blobId) revert WrongBlob();
        return Bytes.littleEndian64(proof, 1);
    }

    function _matrix(uint256 shards, uint256 size) private pure returns (Matrix memory matrix) {
        uint256 faulty = (shards - 1) / 3;
        matrix.columns = shards - faulty;
        // Symbols have an even size, of at least 2.
        uint256 step = 2 * (shards - 2 * faulty) * matrix.columns;
        matrix.symbolSize = size == 0 ? 2 : 2 * ((size + step - 1) / step);
        uint256 depth = 0;
        for (uint256 rest = shards - 1; rest > 0; rest >>= 1) {
            ++depth;
        }
        matrix.depth = depth;
    }

    function _requireSymbol(Matrix memory matrix, uint256 index, bytes memory proof, uint256 start) private view {
        bytes32 node = Blake2b.hash(bytes.concat(hex"00", Bytes.slice(proof, start, matrix.symbolSize)));
        start += matrix.symbolSize;
        node = _climb(node, index % matrix.columns, proof, start, matrix.depth);
        start += 32 * matrix.depth;
        node = Blake2b.hashPair(0, node, Bytes.word(proof, start));
        node = _climb(node, index / matrix.columns, proof, start + 32, matrix.depth);
        if (node != Bytes.word(proof, SIZE_PROOF - 32)) revert WrongBlob();
    }

    function _climb(bytes32 node, uint256 index, bytes memory proof, uint256 start, uint256 depth) private view returns (bytes32) {
        unchecked {
            for (uint256 level = 0; level < depth; ++level) {
                bytes32 sibling = Bytes.word(proof, start + (level << 5));
                node = (index >> level) & 1 == 0 ? Blake2b.hashPair(1, node, sibling) : Blake2b.hashPair(1, sibling, node);
            }
        }
        return node;
    }
}
