using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using Walrus.Core.Bcs;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Events;
using Walrus.Support.Ledgers;

namespace Walrus.Ledger.Tests.Formats;

/// <summary>
/// Checks that the serialized form of commands and events never changes, using random values. frozen-formats.txt contains one hash for each
/// kind. Add a line to it for each new kind.
/// </summary>
public sealed class FrozenFormatTests
{
    private const int ValuesOfEachKind = 25;

    [Fact]
    public void Command_formats_have_not_changed() => Check<Command, CommandKind>("command");

    [Fact]
    public void Event_formats_have_not_changed() => Check<EventBody, EventKind>("event");

    private static void Check<T, TKind>(string family)
        where T : IBcs<T>
        where TKind : struct, Enum
    {
        string[] frozen = [.. File.ReadLines(Frozen()).Where(line => line.StartsWith(family + " ", StringComparison.Ordinal))];
        string[] today = [.. RandomRecords.KindsOf<T>()
            .Select(type => (Type: type, Number: Convert.ToInt32(Enum.Parse<TKind>(type.Name), null)))
            .OrderBy(static kind => kind.Number)
            .Select(kind => $"{family} {kind.Number} {kind.Type.Name} {Hash<T>(kind.Type, kind.Number)}")];
        string[] news = [.. today.Except(frozen)];
        Assert.True(news.Length == 0, $"These lines are not in frozen-formats.txt:\n{string.Join('\n', news)}");
        Assert.Equal(frozen, today);
    }

    private static string Frozen([CallerFilePath] string source = "") => Path.Combine(Path.GetDirectoryName(source)!, "frozen-formats.txt");

    private static string Hash<T>(Type type, int number) where T : IBcs<T>
    {
        RandomRecords random = new(number);
        using IncrementalHash hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        for (int i = 0; i < ValuesOfEachKind; i++)
        {
            byte[] bytes = BcsFormat.ToBytes((T)random.Make(type));
            Assert.Equal(bytes, BcsFormat.ToBytes(BcsFormat.FromBytes<T>(bytes)));
            hash.AppendData(bytes);
        }

        return Convert.ToHexStringLower(hash.GetHashAndReset());
    }
}
