using System.Security.Cryptography;
using Walrus.Core.Identifiers;
using Walrus.Sdk;

namespace Walrus.Network.Tests.Packages.Client;

public sealed class FileHashingTests
{
    [Theory, InlineData(0, 1), InlineData(5000, 2), InlineData(2_500_000, 4)]
    public async Task A_file_is_hashed_with_a_blocking_read_for_each_mebibyte_and_one_for_its_end(int size, int reads)
    {
        byte[] bytes = RandomNumberGenerator.GetBytes(size);
        using CountingStream content = new(bytes);

        (string, Bytes32)[] hashed = await FileHashing.HashWholeAsync([new CollectionFile("a", () => content)], default);

        Assert.Equal([("a", new Bytes32(SHA256.HashData(bytes)))], hashed);
        Assert.Equal((reads, 0), (content.Reads, content.AsynchronousReads));
    }

    private sealed class CountingStream(byte[] bytes) : MemoryStream(bytes)
    {
        public int Reads { get; private set; }

        public int AsynchronousReads { get; private set; }

        public override int Read(byte[] buffer, int offset, int count)
        {
            Reads++;
            return base.Read(buffer, offset, count);
        }

        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            AsynchronousReads++;
            return base.ReadAsync(buffer, cancellationToken);
        }
    }
}
