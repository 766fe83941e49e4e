// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

/// @dev A token that anyone can mint, and that misbehaves as it is told.
contract Token {
    enum Kind {
        Plain,
        TakesFee,
        ReturnsNothing,
        ReturnsFalse,
        CallsBack
    }

    mapping(address holder => uint256) public balanceOf;
    mapping(address holder => mapping(address spender => uint256)) public allowance;

    Kind private immutable _kind;

    constructor(Kind kind) {
        _kind = kind;
    }

    function mint(address to, uint256 amount) external {
        balanceOf[to] += amount;
    }

    function approve(address spender, uint256 amount) external returns (bool) {
        allowance[msg.sender][spender] = amount;
        return _answer();
    }

    function transfer(address to, uint256 amount) external returns (bool) {
        _move(msg.sender, to, amount);
        return _answer();
    }

    function transferFrom(address from, address to, uint256 amount) external returns (bool) {
        allowance[from][msg.sender] -= amount;
        _move(from, to, amount);
        return _answer();
    }

    function fee(uint256 amount) public view returns (uint256) {
        return _kind == Kind.TakesFee ? amount / 100 : 0;
    }

    function _move(address from, address to, uint256 amount) private {
        if (_kind == Kind.ReturnsFalse) return;
        balanceOf[from] -= amount;
        balanceOf[to] += amount - fee(amount);
        if (_kind != Kind.CallsBack) return;
        // One side is the escrow, which has no hook.
        (bool toldSender,) = from.call("");
        (bool toldReceiver,) = to.call("");
        assert(toldSender || toldReceiver);
    }

    function _answer() private view returns (bool) {
        if (_kind != Kind.ReturnsNothing) return _kind != Kind.ReturnsFalse;
        assembly ("memory-safe") {
            stop()
        }
    }
}

/// @dev An account that makes a call whenever money moves to or from it.
contract Reentrant {
    uint256 public attempts;
    uint256 public successes;

    address private _target;
    bytes private _call;

    receive() external payable {
        bytes memory call = _call;
        if (call.length == 0) return;
        delete _call;
        ++attempts;
        (bool succeeded,) = _target.call(call);
        if (succeeded) ++successes;
    }

    function arm(address target, bytes calldata call) external {
        (_target, _call) = (target, call);
    }
}

function balanceIn(address token, address holder) view returns (uint256) {
    return token == address(0) ? holder.balance : Token(token).balanceOf(holder);
}
