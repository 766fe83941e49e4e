using System.Globalization;
using Walrus.Support.Stores;

namespace Walrus.Storage.Tests;

/// <summary>Identifies the device operation before which a process is killed.</summary>
/// <param name="Subject">The workload: store, rewriting, journal or snapshots.</param>
/// <param name="Count">The 1-based occurrence of that kind of operation.</param>
internal sealed record KillPoint(string Subject, DeviceOperationKind Kind, int Count)
{
    public static KillPoint Parse(string text)
    {
        string[] words = text.Split(' ');
        return new KillPoint(words[0], Enum.Parse<DeviceOperationKind>(words[1]), int.Parse(words[2], CultureInfo.InvariantCulture));
    }

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Subject} {Kind} {Count}");
}
