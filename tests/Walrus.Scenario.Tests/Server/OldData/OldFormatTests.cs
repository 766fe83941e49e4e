using System.Buffers;
using System.Text.Json;
using Microsoft.Data.Sqlite;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;
using Walrus.Core.Slivers;
using Walrus.Gateway.Payments;
using Walrus.Hosting.Silos;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Networks;
using Walrus.Storage.Slivers;
using Walrus.Storage.Slivers.Embedded;

namespace Walrus.Scenario.Tests.Server.OldData;

/// <summary>Reads each non-ledger format of earlier releases directly with its own reader.</summary>
public sealed class OldFormatTests
{
    private static readonly RedStuffParameters Parameters = new(10);

    [Theory]
    [InlineData("v1", OldNetwork.Stopped)]
    [InlineData("v1", OldNetwork.Killed)]
    [InlineData("v2", OldNetwork.Stopped)]
    [InlineData("v2", OldNetwork.Killed)]
    [InlineData("v3", OldNetwork.Stopped)]
    [InlineData("v3", OldNetwork.Killed)]
    [InlineData("v4", OldNetwork.Stopped)]
    [InlineData("v4", OldNetwork.Killed)]
    [InlineData("v5", OldNetwork.Stopped)]
    [InlineData("v5", OldNetwork.Killed)]
    [InlineData("v6", OldNetwork.Stopped)]
    [InlineData("v6", OldNetwork.Killed)]
    [InlineData("v7", OldNetwork.Stopped)]
    [InlineData("v7", OldNetwork.Killed)]
    [InlineData("v8", OldNetwork.Stopped)]
    [InlineData("v8", OldNetwork.Killed)]
    [InlineData("v9", OldNetwork.Stopped)]
    [InlineData("v9", OldNetwork.Killed)]
    [InlineData("v10", OldNetwork.Stopped)]
    [InlineData("v10", OldNetwork.Killed)]
    public async Task Slivers_are_found_through_the_old_index_and_pass_verification(string version, string name)
    {
        using OldNetwork network = await OldNetwork.UnpackAsync(version, name);
        int slivers = 0;
        foreach (string folder in Directory.GetDirectories(Path.Combine(network.Data, "slivers")))
        {
            string index = Assert.Single(Directory.GetDirectories(Path.Combine(folder, "index")));
            await using EmbeddedSliverStore store = await EmbeddedSliverStore.OpenAsync(folder);
            foreach (string file in Directory.GetFiles(network.Stored))
                slivers += await ReadAsync(store, BlobId.Parse(Path.GetFileName(file)));
            // If the store could not read the old index, it would have created a new one.
            Assert.Equal(index, Assert.Single(Directory.GetDirectories(Path.Combine(folder, "index"))));
            Assert.Equal((0, 0), (store.GetStatistics().DamagedRecords, store.GetStatistics().IndexRebuilds));
        }

        Assert.Equal(2 * Parameters.Shards * Directory.GetFiles(network.Stored).Length, slivers);
    }

    [Theory]
    [InlineData("v1")]
    [InlineData("v2")]
    [InlineData("v3")]
    [InlineData("v4")]
    [InlineData("v5")]
    [InlineData("v6")]
    [InlineData("v7")]
    [InlineData("v8")]
    [InlineData("v9")]
    [InlineData("v10")]
    public async Task Old_key_files_match_the_genesis(string version)
    {
        using OldNetwork network = await OldNetwork.UnpackAsync(version, OldNetwork.Postgres);
        Genesis genesis = BcsFormat.FromBytes<Genesis>(await File.ReadAllBytesAsync(network.GenesisFile));
        KeyRing keys = network.OpenKeys();
        foreach (GenesisNode node in genesis.Nodes)
        {
            using Ed25519Account account = keys.Account(node.Name);
            Assert.Equal((node.Account, node.BlsKey), (account.Address, keys.Protocol(node.Name).PublicKey));
        }
    }

    [Theory]
    [InlineData("v1")]
    [InlineData("v2")]
    [InlineData("v3")]
    [InlineData("v4")]
    [InlineData("v5")]
    [InlineData("v6")]
    [InlineData("v7")]
    [InlineData("v8")]
    [InlineData("v9")]
    [InlineData("v10")]
    public async Task An_unsettled_voucher_of_an_earlier_version_is_readable(string version)
    {
        using OldNetwork network = await OldNetwork.UnpackAsync(version, OldNetwork.Killed);
        using Ed25519Account reader = network.OpenKeys().Account(NetworkFounder.DevelopmentAccount);
        StoredVoucher voucher =
            Assert.Single(await new LocalVoucherStore(Path.Combine(network.Data, "vouchers")).LoadAsync(CancellationToken.None));
        Assert.Equal(reader.Address, voucher.Latest.Reader);
        Assert.True(voucher.DeliveredBytes > 0);
    }

    /// <summary>
    /// Grain state contains type names, so these types may move only with a migration. The state of blob grains is no longer read.
    /// </summary>
    [Theory]
    [InlineData("v1", OldNetwork.Stopped)]
    [InlineData("v1", OldNetwork.Killed)]
    [InlineData("v2", OldNetwork.Stopped)]
    [InlineData("v2", OldNetwork.Killed)]
    [InlineData("v3", OldNetwork.Stopped)]
    [InlineData("v3", OldNetwork.Killed)]
    [InlineData("v4", OldNetwork.Stopped)]
    [InlineData("v4", OldNetwork.Killed)]
    [InlineData("v5", OldNetwork.Stopped)]
    [InlineData("v5", OldNetwork.Killed)]
    [InlineData("v6", OldNetwork.Stopped)]
    [InlineData("v6", OldNetwork.Killed)]
    [InlineData("v7", OldNetwork.Stopped)]
    [InlineData("v7", OldNetwork.Killed)]
    [InlineData("v8", OldNetwork.Stopped)]
    [InlineData("v8", OldNetwork.Killed)]
    [InlineData("v9", OldNetwork.Stopped)]
    [InlineData("v9", OldNetwork.Killed)]
    [InlineData("v10", OldNetwork.Stopped)]
    [InlineData("v10", OldNetwork.Killed)]
    public async Task Old_grain_state_refers_only_to_types_that_still_exist(string version, string name)
    {
        using OldNetwork network = await OldNetwork.UnpackAsync(version, name);
        string file = $"Data Source={Path.Combine(network.Data, "grains.db")};Pooling=False";
        OrleansSqliteSchema.Apply(file);
        await using SqliteConnection connection = new(file);
        await connection.OpenAsync();
        await using SqliteCommand select = connection.CreateCommand();
        select.CommandText = "SELECT payload FROM grain_state WHERE payload IS NOT NULL AND grain_type <> 'blob'";
        await using SqliteDataReader rows = await select.ExecuteReaderAsync();
        int states = 0;
        while (await rows.ReadAsync())
        {
            using JsonDocument state = JsonDocument.Parse(rows.GetFieldValue<byte[]>(0));
            string type = state.RootElement.GetProperty("$type").GetString()!;
            Assert.True(Type.GetType(type) is not null, $"There is no {type} any more.");
            states++;
        }

        Assert.True(states > 0);
    }

    [Theory]
    [InlineData("v1")]
    [InlineData("v2")]
    [InlineData("v3")]
    [InlineData("v4")]
    [InlineData("v5")]
    [InlineData("v6")]
    [InlineData("v7")]
    [InlineData("v8")]
    [InlineData("v9")]
    [InlineData("v10")]
    public async Task An_old_proof_verifies_and_an_old_sliver_folder_decodes(string version)
    {
        using OldNetwork files = await OldNetwork.UnpackAsync(version, OldNetwork.Files);
        string blob = Assert.Single(Directory.GetFiles(files.Stored)), decoded = Path.Combine(files.Root, "decoded");
        CommandRun proof = await HostedCommand.RunAsync(
            "verify", "proof", Path.Combine(files.Root, "proof.json"), "--genesis",
            Path.Combine(files.Root, "genesis.json"), "--blob-id", Path.GetFileName(blob));
        Assert.True(proof.ExitCode == 0, proof.Error);
        CommandRun decode =
            await HostedCommand.RunAsync("decode", Path.Combine(files.Root, "encoded"), "--n-shards", "10", "--out", decoded);
        Assert.True(decode.ExitCode == 0, decode.Error);
        Assert.Equal(await File.ReadAllBytesAsync(blob), await File.ReadAllBytesAsync(decoded));
    }

    [Theory]
    [InlineData("v2")]
    [InlineData("v3")]
    [InlineData("v4")]
    [InlineData("v5")]
    [InlineData("v6")]
    [InlineData("v7")]
    [InlineData("v8")]
    [InlineData("v9")]
    [InlineData("v10")]
    public async Task An_old_challenge_transcript_verifies(string version)
    {
        using OldNetwork files = await OldNetwork.UnpackAsync(version, OldNetwork.Files);
        CommandRun challenge = await HostedCommand.RunAsync("verify", "challenge", Path.Combine(files.Root, "challenge.json"));
        Assert.True(challenge.ExitCode == 0, challenge.Error);
    }

    /// <summary>Reads and verifies a store's slivers of a blob, and returns their number.</summary>
    private static async Task<int> ReadAsync(EmbeddedSliverStore store, BlobId blob)
    {
        using IMemoryOwner<byte> metadata = (await store.ReadMetadataAsync(blob))!;
        var verified = VerifiedBlobMetadata.Verify(blob, BcsFormat.FromBytes<BlobMetadata>(metadata.Memory.Span), Parameters);
        IReadOnlyList<SliverKey> keys = store.ListSlivers(blob);
        foreach (SliverKey key in keys)
        {
            using IMemoryOwner<byte> sliver = (await store.ReadSliverAsync(key))!;
            SliverVerifier.Verify(Sliver.FromBytes(sliver.Memory, key.Axis), verified);
        }

        return keys.Count;
    }
}
