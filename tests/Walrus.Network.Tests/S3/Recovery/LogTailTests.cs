using Walrus.S3.Recovery;

namespace Walrus.Network.Tests.S3.Recovery;

public sealed class LogTailTests
{
    [Theory]
    [InlineData(1_000)]
    [InlineData(100_000)]
    [InlineData(10_000_000)]
    public void Every_range_that_is_not_forgotten_reads_back_from_memory_or_the_file(int maxMemory)
    {
        using TemporaryFolder folder = new();
        using LogTail tail = new(folder.Path, maxMemory);
        Random random = new(maxMemory);
        List<byte> expected = [];
        for (int step = 0, needed = 0; step < 200; step++)
        {
            // A failed step leaves some of its frames behind.
            for (int frames = random.Next(3); frames > 0; frames--)
                tail.Append(new byte[random.Next(1, 20_000)]);
            tail.Truncate(expected.Count);
            byte[] bytes = new byte[random.Next(1, 20_000)];
            random.NextBytes(bytes);
            tail.Append(bytes);
            expected.AddRange(bytes);
            if (random.Next(20) == 0)
                tail.Forget(needed = random.Next(needed, expected.Count + 1));

            int start = random.Next(needed, expected.Count + 1), end = random.Next(start, expected.Count + 1);
            Assert.Equal(expected[start..end].ToArray(), tail.Read(start, end).SelectMany(static piece => piece.ToArray()).ToArray());
        }

        tail.Forget(expected.Count);
        Assert.Equal(expected.Count, tail.Start);
        Assert.Throws<IOException>(() => tail.Read(0, 1));
    }
}
