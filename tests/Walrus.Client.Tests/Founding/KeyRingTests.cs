using Walrus.Core.Identifiers;
using Walrus.Ledger.Founding;

namespace Walrus.Client.Tests.Founding;

public sealed class KeyRingTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("walrus-keys-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void A_created_key_is_loaded_by_a_new_key_ring()
    {
        Address account = new KeyRing(_folder, seed: null).Account("gateway").Address;
        Assert.Equal(account, new KeyRing(_folder, seed: null).Account("gateway").Address);
        Assert.Equal(account, new KeyRing(_folder, seed: null).ExistingAccount("gateway", static _ => false).Address);
        Assert.Equal(
            new KeyRing(_folder, seed: null).Protocol("node-0").PublicKey,
            new KeyRing(_folder, seed: null).ExistingProtocol("node-0", static _ => false).PublicKey);
    }

    [Theory]
    [InlineData("account")]
    [InlineData("protocol")]
    [InlineData("network")]
    [InlineData("buckets")]
    public async Task Processes_that_start_together_get_the_same_new_key(string kind)
    {
        const int Processes = 4;
        for (int round = 0; round < 5; round++)
        {
            string folder = Path.Combine(_folder, $"{round}");
            using Barrier start = new(Processes);
            string[] keys = await Task.WhenAll(Enumerable.Range(0, Processes).Select(_ => Task.Factory.StartNew(
                () =>
                {
                    start.SignalAndWait();
                    return OpenKey(folder, kind);
                },
                CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default)));

            Assert.Equal(OpenKey(folder, kind), Assert.Single(keys.Distinct()));
            Assert.Single(Directory.GetFiles(folder));
        }
    }

    [Fact]
    public void A_missing_member_key_is_reported_with_its_path_and_not_created()
    {
        KeyRing keys = new(_folder, seed: null);
        string account = Assert.Throws<KeyMissingException>(() => keys.ExistingAccount("gateway", static _ => true)).Message;
        string protocol = Assert.Throws<KeyMissingException>(() => keys.ExistingProtocol("node-0", static _ => true)).Message;
        Assert.Contains(Path.Combine(_folder, "gateway.account.key"), account, StringComparison.Ordinal);
        Assert.Contains(Path.Combine(_folder, "node-0.protocol.key"), protocol, StringComparison.Ordinal);
        Assert.Empty(Directory.EnumerateFiles(_folder));
    }

    [Fact]
    public void Keys_are_derived_from_a_seed_only_if_the_network_knows_them()
    {
        Address known = new KeyRing(folder: null, seed: 7).Account("gateway").Address;
        Assert.Equal(known, new KeyRing(_folder, seed: 7).ExistingAccount("gateway", address => address == known).Address);
        Assert.Throws<KeyMissingException>(
            () => new KeyRing(folder: null, seed: 8).ExistingAccount("gateway", address => address == known));
    }

    [Theory]
    [InlineData("")]
    [InlineData("AAAA")]
    [InlineData("no base64 at all!")]
    public void A_damaged_key_file_is_reported_and_left_unchanged(string text)
    {
        string account = Path.Combine(_folder, "gateway.account.key"), protocol = Path.Combine(_folder, "node-0.protocol.key");
        File.WriteAllText(account, text);
        File.WriteAllText(protocol, text);
        KeyRing keys = new(_folder, seed: null);
        Assert.Contains(account, Assert.Throws<InvalidDataException>(() => keys.Account("gateway")).Message, StringComparison.Ordinal);
        Assert.Contains(protocol, Assert.Throws<InvalidDataException>(() => keys.Protocol("node-0")).Message, StringComparison.Ordinal);
        Assert.Equal(text, File.ReadAllText(account));
    }

    private static string OpenKey(string folder, string kind)
    {
        KeyRing keys = new(folder, seed: null);
        return kind switch
        {
            "account" => $"{keys.Account("development").Address}",
            "protocol" => $"{keys.Protocol("node-0").PublicKey}",
            "network" => Convert.ToHexString(keys.Network("node-0").PublicKey.Span),
            _ => Convert.ToHexString(keys.Buckets()),
        };
    }
}
