// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {Blake2b} from "../src/internal/Blake2b.sol";
import {Bls} from "../src/internal/Bls.sol";
import {Header, Headers} from "../src/internal/Headers.sol";
import {repeated} from "./support/Encoding.sol";
import {vm} from "./support/Vm.sol";

/// @dev The other tests sign and hash with the contracts' own code. These answers come from noble and from the specification.
contract KnownAnswersTest {
    bytes private constant KEY = hex"04cafe0e4602bb74340d45b931591034894f6be4aae24c4e80931d622636bb4da64804903072c655995b423113f41705"
        hex"10fc122fcd26b0553cec777cd7e355bf8e4f0c82fa65de862013fb2ab895d668ae02956c677ada7481a9f22a99858d19";
    bytes private constant SIGNATURE = hex"0e3376c162073fd4be21c8cfd2f6a6f7981e410a26cd9e65c953ab529e29948c2d9baef2a6a31ef63648ff1c4edc2927"
        hex"0acc56ffc2ca6d960aa5555c4f40b275a0317e7fa1b6e46a8e9d345d9fc1cf65807f3fd044bd28fa2fc0f75048330799"
        hex"02d09c61099978054b05820f8fe5b153377cd843802c03fa734171a9026cb2539de6e0785c5c8c81b7629eedddf27335"
        hex"05ee4811a1d6cb1ed92570f802df7b69b0ea7a6847a588dc91feced1e3000ecfeec106a082a39b9a1bf360388a570a15";

    function test_blake2b_around_the_ends_of_blocks() public view {
        vm.assertEq(Blake2b.hash(""), 0x0e5751c026e543b2e8ab2eb06099daa1d1e5df47778f7787faab45cdf12fe3a8);
        vm.assertEq(Blake2b.hash(repeated("a", 127)), 0x59e2f1aba240f20aa591016f5ef429990bc9c2131dcd0d30f0ffd75ed18f317d);
        vm.assertEq(Blake2b.hash(repeated("a", 128)), 0xae2aa48507885c4c950fb809b2076f959cde9f8ea6da260d9a3587df33dac450);
        vm.assertEq(Blake2b.hash(repeated("a", 129)), 0x2f64744a6de0d2c0b56e64cf6e29a5aaa255010d415d51c75ccc82f73dccd865);
        vm.assertEq(Blake2b.hash(repeated("a", 256)), 0xeae4d3a7627549b383179dc18049964f91a6fed14c9f3fb26705eda3eeda5558);
        vm.assertEq(Blake2b.hash(repeated("a", 70_000)), 0xefa3aeeae2f643b95785fc81e9df05f83b5e35ad2852992145beb0bcfdb09bf3);
    }

    function test_a_signature_holds_for_its_message_only() public view {
        vm.assertTrue(Bls.verify(Bls.negated(KEY, 0), "walrus", SIGNATURE, 0));
        vm.assertFalse(Bls.verify(Bls.negated(KEY, 0), "narwhal", SIGNATURE, 0));
    }

    function test_keys_that_cancel_out_sign_nothing() public view {
        Bls.Sum memory sum = Bls.negated(KEY, 0);
        Bls.add(sum, KEY, 0);
        vm.assertEq(Bls.toKey(sum), new bytes(96));
        vm.assertFalse(Bls.verify(sum, "walrus", new bytes(192), 0));
    }

    function test_a_key_is_compressed_with_its_sign() public pure {
        bytes memory compressed = new bytes(48);
        Bls.compress(KEY, 0, compressed, 0);
        vm.assertEq(compressed, hex"a4cafe0e4602bb74340d45b931591034894f6be4aae24c4e80931d622636bb4da64804903072c655995b423113f41705");
        Bls.compress(Bls.toKey(Bls.negated(KEY, 0)), 0, compressed, 0);
        vm.assertEq(compressed[0], bytes1(0x84));
    }

    function test_the_header_of_the_ledger_format() public view {
        bytes memory data = bytes.concat(hex"01", repeated(0x77, 32), hex"0900000000000000", repeated(0x88, 32));
        data = bytes.concat(data, hex"0068e5cf8b01000007000000", repeated(0x99, 32), repeated(0xaa, 32), repeated(0xbb, 32));
        Header memory header = Headers.read(bytes.concat(data, repeated(0xcc, 32), hex"01", repeated(0xdd, 32)));
        vm.assertEq(abi.encode(header.height, header.time, header.epoch, header.length), abi.encode(9, 1_700_000_000, 7, 246));
        vm.assertEq(header.message, hex"080003070000000900000000000000b8d65284b1bcd5fd3c8b6a691f7c2e957729a3b77f3df7aa33f8c76f28181a02");
    }
}
