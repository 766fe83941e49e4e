using Walrus.Client.Json;

namespace Walrus.Network.Tests.Server.Recovery;

public sealed class RecoveryBodyTests
{
    [Theory]
    [InlineData(false, 1, "1 more disk may fail")]
    [InlineData(true, 1, "no other disk may fail")]
    [InlineData(true, 0, "may lose blobs")]
    public void Slivers_beside_the_data_folder_use_up_the_margin(bool hasSlivers, int margin, string expected)
    {
        RecoveryBody recovery = new(RecoveryBody.Ready, Copies: 4, KeyShares: 4, BackupSecondsAgo: null, hasSlivers);

        Assert.Contains(expected, recovery.Describe(margin), StringComparison.Ordinal);
    }
}
