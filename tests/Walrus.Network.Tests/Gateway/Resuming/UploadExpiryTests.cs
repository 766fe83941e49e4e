using Walrus.Gateway.Resuming;
using Walrus.Network.Tests.Runtime.Operations;
using Walrus.Runtime.Operations.Time;
using Walrus.Storage.Spooling;

namespace Walrus.Network.Tests.Gateway.Resuming;

/// <summary>Tests when an unfinished upload is deleted.</summary>
public sealed class UploadExpiryTests
{
    [Fact]
    public void An_upload_outlives_a_start_with_a_fast_clock_until_the_gateway_has_run_for_six_hours()
    {
        using TemporaryFolder folder = new();
        LeapingMachine machine = new(DateTimeOffset.UnixEpoch);
        UploadRecord record = new() { Query = "", Key = "key", Received = 1 };
        ResumableUpload first = Open().Begin(record);
        File.WriteAllBytes(Path.Combine(folder.Path, first.Id + ".body"), [1]);
        machine.Off = TimeSpan.FromDays(9);
        ResumableUploads uploads = Open();

        ResumableUpload second = uploads.Begin(record);
        Assert.NotNull(uploads.Find(first.Id));

        machine.Pass(Calendar.Probation);
        machine.Off *= 2;
        uploads.Begin(record);
        Assert.Equal((null, second), (uploads.Find(first.Id), uploads.Find(second.Id)));

        ResumableUploads Open() => new(folder.Path, "gateway", new SpoolSpace(folder.Path), machine);
    }
}
