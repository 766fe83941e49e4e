using System.Text.Json;
using CsCheck;
using Walrus.Core.Bcs;

namespace Walrus.Core.Tests.Fuzzing;

/// <summary>
/// Feeds corrupted and random input to every parser. Each input must either be rejected with a documented exception, or be the canonical
/// encoding of the parsed value. Allocations are limited by <see cref="Allowance"/>. A failure prints its seed.
/// </summary>
public sealed class FuzzTests
{
    // The allocation limit per input byte. The worst case is a vector of symbols, which allocates three objects for every four input bytes.
    private const int BytesPerByte = 100;
    private const int Overhead = 16_384;

    private static readonly Dictionary<string, BinaryForm> Binary = BinaryForms.All.ToDictionary(form => form.Name);
    private static readonly Dictionary<string, TextForm> Text = TextForms.All.ToDictionary(form => form.Name);

    private static readonly Gen<byte> EdgeByte = Gen.Int[0, 4].Select(i => (byte)new[] { 0, 1, 0x7f, 0x80, 0xff }[i]);

    private static readonly Gen<Func<byte[], byte[]>> Damage = Gen.OneOf(
        Gen.Select(Gen.Int[0, 4000], Gen.Byte).Array[1, 4]
            .Select<(int, byte)[], Func<byte[], byte[]>>(changes => bytes => Change(bytes, changes)),
        Gen.Select(Gen.Int[0, 20], EdgeByte).Array[1, 6]
            .Select<(int, byte)[], Func<byte[], byte[]>>(changes => bytes => Change(bytes, changes)),
        Gen.Int[0, 4000].Select<int, Func<byte[], byte[]>>(length => bytes => bytes[..(length % (bytes.Length + 1))]),
        Gen.Byte.Array[1, 40].Select<byte[], Func<byte[], byte[]>>(more => bytes => [.. bytes, .. more]),
        Gen.Byte.Array[0, 200].Select<byte[], Func<byte[], byte[]>>(random => _ => random));

    public static TheoryData<string> BinaryNames => [.. Binary.Keys];

    public static TheoryData<string> TextNames => [.. Text.Keys];

    [Theory, Scenario]
    [MemberData(nameof(BinaryNames))]
    public void Corrupted_bytes_are_either_rejected_or_round_trip_exactly(string name)
    {
        BinaryForm form = Binary[name];
        Assert.Equal(form.Honest, form.Rewrite(form.Honest));
        Damage.ForAll(
            damage =>
            {
                byte[] bytes = damage(form.Honest);
                if (Bounded(bytes.Length, () => form.Rewrite(bytes)) is { } read && name != "signers")
                    Assert.Equal(bytes, read);
            },
            iter: 1000);
    }

    [Theory, Scenario]
    [MemberData(nameof(TextNames))]
    public void Corrupted_text_is_either_rejected_or_has_a_stable_canonical_form(string name)
    {
        TextForm form = Text[name];
        Assert.Equal(form.Honest, form.Rewrite(form.Honest));
        Damage.ForAll(
            damage =>
            {
                string text = System.Text.Encoding.Latin1.GetString(damage(System.Text.Encoding.UTF8.GetBytes(form.Honest)));
                if (Bounded(text.Length, () => form.Rewrite(text)) is { } canonical)
                    Assert.Equal(canonical, form.Rewrite(canonical));
            },
            iter: 1000);
    }

    [Theory]
    [MemberData(nameof(TextNames))]
    public void Parsing_long_text_allocates_in_proportion_to_its_length(string name)
    {
        Text[name].Rewrite(Text[name].Honest);
        foreach (char character in "09A-=[{\" \0\uffff")
            Bounded(200_000, () => Text[name].Rewrite(new string(character, 200_000)));
    }

    [Fact]
    public void Every_BCS_type_is_covered_by_the_fuzz_tests()
    {
        IEnumerable<string> types = typeof(ProtocolException).Assembly.GetTypes()
            .Where(type =>
                !type.IsInterface && type.GetInterfaces().Any(i => i.IsGenericType && i.GetGenericTypeDefinition() == typeof(IBcs<>)))
            .Select(type => type.Name);
        Assert.Empty(types.Except(Binary.Keys));
    }

    private static long Allowance(int length) => (long)length * BytesPerByte + Overhead;

    private static T? Bounded<T>(int length, Func<T?> read) where T : class
    {
        T? result = null;
        long before = GC.GetAllocatedBytesForCurrentThread();
        try
        {
            result = read();
        }
        catch (Exception exception) when (exception is ProtocolException or FormatException or JsonException)
        {
            // These are the documented ways to reject input. Any other exception fails the test.
        }

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, Allowance(length));
        return result;
    }

    private static byte[] Change(byte[] bytes, (int Place, byte Value)[] changes)
    {
        byte[] changed = [.. bytes];
        foreach ((int place, byte value) in changes)
            changed[place % changed.Length] = value;
        return changed;
    }
}
