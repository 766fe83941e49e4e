using Amazon.S3;
using Amazon.S3.Transfer;
using Walrus.System.Tests.S3Clients.Places;

namespace Walrus.System.Tests.S3Clients.Clients;

/// <summary>The regular tests, which run Debian's clients against one server with a small amount of data.</summary>
public sealed class SmallTreeTests(OneServer place) : CommonClients(place, isCampaign: false), IClassFixture<OneServer>;

/// <summary>
/// The client tests that run in both the regular suite and the campaign. A successful bucket deletion proves that the bucket was empty.
/// </summary>
public abstract class CommonClients(Place place, bool isCampaign) : IDisposable
{
    protected Terminal Shell { get; } = new(place, prefersCurrent: isCampaign);

    protected int Files => isCampaign ? Terminal.CampaignFiles : 24;

    /// <summary>The size of the large file. In the campaign it is 70 MB, so every client uses a multipart upload.</summary>
    protected int BigBytes => isCampaign ? 12_000_000 + 29_000 * Files : 9_000_000;

    [Fact]
    [Needs(Tool.S3Clients)]
    public async Task Aws_cli_syncs_a_tree_in_both_directions_and_skips_unchanged_files()
    {
        Shell.WriteTree(Files);
        Shell.WriteFile("tree/big", BigBytes);
        await Shell.RunAsync("""
            aws s3 mb s3://$BUCKET
            aws s3 cp --no-progress tree/big s3://$BUCKET/elsewhere
            aws s3 mv --no-progress s3://$BUCKET/elsewhere s3://$BUCKET/big
            aws s3 sync --only-show-errors tree s3://$BUCKET
            """);

        // Advance the clock so that the small files move from the database into quilts.
        await place.AdvanceAsync(minutes: 6);
        await Shell.RunAsync("""
            aws s3 sync --only-show-errors s3://$BUCKET back
            diff -r tree back
            aws s3 sync tree s3://$BUCKET
            """);
        Assert.Empty(Shell.Lines);
    }

    [Fact]
    [Needs(Tool.S3Clients)]
    public Task Boto3_handles_keys_that_are_not_valid_file_names() => Shell.RunAsync("boto unusual_keys");

    [Fact]
    [Needs(Tool.S3Clients)]
    public Task Boto3_can_upload_right_after_an_empty_upload_or_a_rejected_request() => Shell.RunAsync("boto after_early_answers");

    [Fact]
    [Needs(Tool.S3Clients)]
    public Task Exactly_one_of_fifty_concurrent_conditional_puts_succeeds() => Shell.RunAsync("boto race");

    [Fact]
    [Needs(Tool.S3Clients)]
    public Task Correct_checksums_are_stored_and_incorrect_checksums_are_rejected() => Shell.RunAsync("boto checksums");

    [Fact]
    [Needs(Tool.S3Clients)]
    public Task Curl_can_use_presigned_URLs_until_they_expire()
    {
        Shell.WriteFile("file", BigBytes / 2);
        return Shell.RunAsync("""
            key='a//b c+d%é'
            ending=$(aws s3 presign "s3://$BUCKET/$key" --expires-in 1)
            curl -sS --fail-with-body -T file "$(boto upload_link "$key")"
            curl -sS --fail "$(aws s3 presign "s3://$BUCKET/$key")" | cmp - file

            SECONDS=0
            while status=$(curl -sS -r 0-0 -o answer -w '%{http_code}' "$ending") && ((status == 206 && SECONDS < 30)); do :; done
            [ "$status" = 403 ]
            grep 'Request has expired' answer
            """);
    }

    [Fact]
    [Needs(Tool.S3Clients)]
    public Task Rclone_copies_checks_moves_and_purges()
    {
        Shell.WriteTree(Files);
        Shell.WriteFile("tree/big", BigBytes);

        // With the AWS provider setting, rclone sends different requests and requires TLS.
        return Shell.RunAsync($"""
            export RCLONE_S3_PROVIDER={(place.CertificateFile is not null && Shell.HasCurrentClients ? "AWS" : "Other")}
            rclone copy --s3-upload-cutoff 8M tree s3:$BUCKET/first
            rclone check --download tree s3:$BUCKET/first
            rclone move s3:$BUCKET/first s3:$BUCKET/second
            [ "$(rclone lsf s3:$BUCKET)" = second/ ]
            rclone check tree s3:$BUCKET/second
            rclone purge s3:$BUCKET
            rclone lsf s3: --include "$BUCKET/" | cmp - /dev/null
            """);
    }

    [Fact]
    [Needs(Tool.S3Clients)]
    public Task Boto3_and_rclone_use_a_session_only_within_its_policy()
    {
        Shell.WriteFile("tree/big", BigBytes);
        return Shell.RunAsync("""
            session=$(boto assume_role)
            links=$(boto links_of_session $session)
            for link in $links; do [ "$(curl -sS --fail "$link")" = 'level 3' ]; done

            read -r RCLONE_S3_ACCESS_KEY_ID RCLONE_S3_SECRET_ACCESS_KEY token <<<"$session"
            export RCLONE_S3_SESSION_TOKEN=$token RCLONE_S3_NO_CHECK_BUCKET=true
            rclone copy --s3-upload-cutoff 8M tree s3:$BUCKET/42/tree/
            rclone check --download tree s3:$BUCKET/42/tree/
            if rclone copyto --no-check-dest tree/big s3:$BUCKET/43/big 2>refusal; then exit 1; fi
            grep -E 'AccessDenied|Forbidden' refusal
            """);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_dotnet_sdk_transfers_a_large_file(bool inParts)
    {
        Shell.WriteFile("big", isCampaign ? 100_000_000 : BigBytes);
        using AmazonS3Client sdk = place.CreateSdk();
        using TransferUtility transfer =
            new(sdk, new TransferUtilityConfig { MinSizeBeforePartUpload = inParts ? 5 << 20 : long.MaxValue });
        await sdk.PutBucketAsync(Shell.Bucket);

        await transfer.UploadAsync(Shell.PathOf("big"), Shell.Bucket, "a//b c+d%é");
        await transfer.DownloadAsync(Shell.PathOf("back"), Shell.Bucket, "a//b c+d%é").WaitAsync(TimeSpan.FromMinutes(2));

        Assert.Equal(await File.ReadAllBytesAsync(Shell.PathOf("big")), await File.ReadAllBytesAsync(Shell.PathOf("back")));
        Assert.Equal(
            inParts, Assert.Single((await sdk.ListObjectsAsync(Shell.Bucket)).S3Objects).ETag.Contains('-', StringComparison.Ordinal));
    }

    public void Dispose()
    {
        Shell.Dispose();
        GC.SuppressFinalize(this);
    }
}
