using Walrus.Gateway;
using Walrus.Gateway.Keeper;
using Walrus.Gateway.Payments;
using Walrus.Hosting.Files;
using Walrus.Hosting.Options;
using Walrus.Hosting.Parts;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Founding;

namespace Walrus.Hosting.Process;

/// <summary>Opens the folders and keys of a process's gateway. S3 shares the spool folder.</summary>
internal sealed class ProcessGateway(ServerOptions options, MemberKeys keys)
{
    public string SpoolFolder => options.Data?.Spool ?? Path.Combine(Path.GetTempPath(), $"walrus-spool-{Environment.ProcessId}");

    private string? VoucherFolder => options.Data?.Vouchers;

    /// <summary>
    /// Opens the paying account. Only a gateway that has never run here gets a new key. The first gateway's account is in every genesis.
    /// </summary>
    public Ed25519Account OpenAccount()
    {
        bool isFounder = options.Ledger is null && options.Account == NetworkFounder.GatewayAccount;
        // A key that is derived from the cluster secret cannot be lost.
        return keys.Account(options.Account, joins: !isFounder && (options.ClusterSecret is not null || !Directory.Exists(VoucherFolder)));
    }

    public GatewayParts Open() => new()
    {
        Development = options.Dev ? keys.Development() : null,
        SpoolFolder = SpoolFolder,
        ChallengeFolder = new DataFolder(options.DataFolder ?? SpoolFolder).Challenges,
        Vouchers = VoucherFolder is { } folder ? new LocalVoucherStore(folder) : new MemoryVoucherStore(),
        SharedDatabase = options.IsCluster ? options.RegistryConnection : null,
        TokenFolder = options.Data?.SpentTokens,
        Settlement = new SettlementOptions { BatchBytes = (ulong)options.ReadBatch },
        AdminToken = options.AdminTokenFile is { } file ? OptionFiles.ReadAdminToken(file) : null,
    };

    public KeeperDependencies? OpenKeeper() =>
        options.Keeper is { } keeper ? new KeeperDependencies(keeper, new DataFolder(options.DataFolder ?? SpoolFolder).Keeper) : null;

    /// <summary>Deletes the partial uploads that a killed process left in the spool.</summary>
    public void SweepSpool()
    {
        if (!Directory.Exists(SpoolFolder))
            return;
        foreach (string file in Directory.EnumerateFiles(SpoolFolder))
            File.Delete(file);
    }
}
