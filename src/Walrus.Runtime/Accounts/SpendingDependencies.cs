using Microsoft.Extensions.DependencyInjection;
using Walrus.Ledger.Accounts;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Placement;
using Walrus.Runtime.Replication.Ordering;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Bookmarks;

namespace Walrus.Runtime.Accounts;

/// <summary>The limits on a process's automatic spending, and the key and file that they depend on.</summary>
internal sealed record SpendingDependencies
{
    /// <summary>One WAL in FROST.</summary>
    public const ulong Wal = 1_000_000_000;

    public const int DefaultFeeWalPerDay = 100;
    public const int DefaultRefillWalPerYear = 100_000;

    /// <summary>The size of the <see cref="FeeBudget"/>.</summary>
    public ulong FeeWalPerDay { get; init; } = DefaultFeeWalPerDay;

    /// <summary>Persists the state of the fee budget across restarts.</summary>
    public ILedgerBookmark FeeBookmark { get; init; } = new MemoryLedgerBookmark();

    /// <summary>The cap of the <see cref="AccountRefill"/>; null for the default, which depends on who orders the ledger.</summary>
    public int? RefillWalPerYear { get; init; }

    /// <summary>The founder's account; null if this process does not have its key.</summary>
    public Ed25519Account? Treasury { get; init; }

    /// <summary>The reason why the treasury's key file cannot be used, or null if the file is usable or does not exist.</summary>
    public string? TreasuryFault { get; init; }

    /// <summary>Registers the process's submitters with these limits.</summary>
    public void AddTo(IServiceCollection services)
    {
        services.AddSingleton(this);
        services.AddJob<FeeLimit>();
        services.AddSingleton<AccountRefill>();
        services.AddSingleton(static provider => SilentProcesses.Of(
            provider.GetRequiredService<IGrainFactory>(), provider.GetRequiredService<ISiloStatusOracle>(),
            provider.GetRequiredService<NetworkClock>()));
        services.AddSingleton(static provider => new AccountSubmitters(
            provider.GetRequiredService<ProcessAccount>(),
            provider.GetRequiredService<ILedgerOrderer>(),
            provider.GetRequiredService<LedgerReplica>(),
            provider.GetRequiredService<NetworkClock>(),
            provider.GetRequiredService<IGrainFactory>())
        {
            Fees = provider.GetRequiredService<FeeLimit>(),
            Silent = provider.GetRequiredService<SilentProcesses>(),
        });
    }
}
