using Walrus.Support.Stores;

namespace Walrus.Scenario.Tests.Server.Disks;

/// <summary>The bad sectors of a <see cref="SimulatedDisk"/>. A read that touches one returns an I/O error.</summary>
internal sealed class SimulatedSectors
{
    private volatile (string File, long Start, long End)[] _bad = [];
    private volatile bool _wereMet;

    /// <summary>Whether a read has returned an error. Until then, a server cannot know about the damage.</summary>
    public bool WereMet => _wereMet;

    public void Spoil(string file, long offset, long length) => _bad = [.. _bad, (file, offset, offset + length)];

    /// <summary>Returns whether an operation on a file in this folder reads a bad sector. If so, also sets <c>WereMet</c>.</summary>
    public bool Fail(string folder, DeviceOperation operation)
    {
        bool fails = operation.Kind == DeviceOperationKind.Read && Array.Exists(_bad, bad =>
            bad.Start < operation.Offset + operation.Length && operation.Offset < bad.End
            && bad.File == Path.Combine(folder, operation.File));
        if (fails)
            _wereMet = true;
        return fails;
    }
}
