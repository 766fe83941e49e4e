using System.Collections.Concurrent;
using Walrus.Core.Identifiers;
using Walrus.Grains.Contracts.Accounts;
using Walrus.Grains.Time;
using Walrus.Ledger.Accounts;

namespace Walrus.Grains.Ledger;

/// <summary>One submitter per account of this process.</summary>
public sealed class AccountSubmitters(ProcessAccount operatorAccount, ILedgerOrderer ledger, LedgerReplica replica, NetworkClock clock)
{
    private readonly ConcurrentDictionary<Address, AccountSubmitter> _submitters = new();
    private readonly IGrainFactory? _grains;

    /// <summary>Submitters that get their nonces from the accounts' grains, so that other processes of the cluster may use the same accounts.</summary>
    public AccountSubmitters(ProcessAccount operatorAccount, ILedgerOrderer ledger, LedgerReplica replica, NetworkClock clock, IGrainFactory grains)
        : this(operatorAccount, ledger, replica, clock) => _grains = grains;

    /// <summary>Submits the permissionless steps that this process takes.</summary>
    public AccountSubmitter Operator => For(operatorAccount.Account);

    /// <summary>The submitter of an account.</summary>
    public AccountSubmitter For(Ed25519Account account) =>
        _submitters.GetOrAdd(account.Address, address => new AccountSubmitter(account, ledger, replica, clock) { Grain = _grains?.GetGrain<IAccountGrain>(address.ToString()) });
}

/// <summary>The account in whose name this process takes permissionless steps.</summary>
public sealed record ProcessAccount(Ed25519Account Account);
