using Walrus.Core.Identifiers;
using Walrus.Dashboard.Explorer;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Events;
using Walrus.Support.Ledgers;

namespace Walrus.Network.Tests.Dashboard.Explorer;

public sealed class WordsOfLedgerTests
{
    [Fact]
    public void Every_command_has_a_specific_description() =>
        Assert.DoesNotContain(
            Samples.Of<Command>(), static command => CommandWords.Describe(command).ToString() == Names.Spaced(command.GetType().Name));

    [Fact]
    public void Every_event_has_a_specific_description() =>
        Assert.DoesNotContain(
            Samples.Of<EventBody>(), static body => EventWords.Describe(body).ToString() == Names.Spaced(body.GetType().Name));

    [Fact]
    public void Identifiers_in_a_description_become_links()
    {
        BlobId blob = Make.Blob(1, 1000);
        Phrase phrase = CommandWords.Describe(new RegisterBlob(Make.Id(7), blob, Make.Bytes(1), 1000, 1, Deletable: false));
        Assert.Equal(blob, Assert.Single(phrase.Parts, static part => part.Subject is not null).Subject);
        Assert.Equal($"registers blob {Walrus.Dashboard.Views.Words.Ends(blob.ToString())} of 1,000 B", phrase.ToString());
    }

    [Theory]
    [InlineData("EInsufficientBalance", "insufficient balance")]
    [InlineData("ENameTaken", "name taken")]
    public void Reason_codes_are_converted_to_words(string reason, string words) => Assert.Equal(words, Names.OfReason(reason));
}
