using Walrus.Dashboard.Explorer;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Transactions;
using Walrus.Network.Support.Dashboard.Views;
using Walrus.Support.Ledgers;

namespace Walrus.Network.Tests.Dashboard.Explorer;

public sealed class LedgerLookupTests
{
    private readonly TestLedger _ledger = new();

    [Fact]
    public void Every_kind_of_ledger_identifier_is_found()
    {
        BlobObject blob = _ledger.Register(_ledger.Developer, root: 1);
        TransactionDigest digest = _ledger.Blocks[^1].Transactions[0].Digest;
        Assert.Equal($"nodes/{_ledger.IdOf(2)}", Find(_ledger.IdOf(2).ToString()));
        Assert.Equal($"blobs/{blob.BlobId}", Find(blob.Id.ToString()));
        Assert.Equal($"blobs/{blob.BlobId}", Find(blob.BlobId.ToString()));
        Assert.Equal($"ledger/transactions/{digest}", Find(digest.ToString()));
        Assert.Equal($"ledger/accounts/{_ledger.Developer.Address}", Find(_ledger.Developer.Address.ToString()));
    }

    [Theory]
    [InlineData("")]
    [InlineData("-1")]
    [InlineData("<script>")]
    [InlineData("0x7777777777777777777777777777777777777777777777777777777777777777")]
    public void Other_search_terms_return_null(string text) => Assert.Null(Find(text));

    private string? Find(string text) => LedgerLookup.Find(_ledger.Machine, text);
}
