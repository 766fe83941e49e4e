using Walrus.Client.Auditing;
using Walrus.Core.Identifiers;
using Walrus.Runtime.Challenges;

namespace Walrus.Network.Tests.Runtime.Challenges;

public sealed class TranscriptFilesTests
{
    [Fact]
    public void Only_transcripts_from_the_last_ten_epochs_are_kept()
    {
        DirectoryInfo folder = Directory.CreateTempSubdirectory("walrus-transcripts-");
        try
        {
            TranscriptFiles files = new(folder.FullName);
            foreach (uint epoch in (uint[])[3, 5, 8, 14, 17])
                files.Write(new ChallengeTranscript(default, default, epoch, [], [], [], []));
            Assert.Equal(
                ["epoch-14.json", "epoch-17.json", "epoch-8.json"],
                folder.GetFiles().Select(static file => file.Name).Order(StringComparer.Ordinal));
            using Stream? last = files.Open(new Epoch(17));
            Assert.Equal(17u, ChallengeTranscript.Read(last!).Epoch);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }
}
