using Walrus.System.Tests.S3Clients.Places;

namespace Walrus.System.Tests.S3Clients.Clients;

[Suite(Suite.S3Clients)]
[Needs(Tool.LatestS3Clients)]
public sealed class OneServerClientTests(OneServer place) : AllClients(place), IClassFixture<OneServer>;

[Suite(Suite.S3Clients)]
[Needs(Tool.LatestS3Clients, Tool.Nginx, Tool.Postgres)]
public sealed class TwoGatewaysClientTests(TwoGateways place) : AllClients(place), IClassFixture<TwoGateways>;

/// <summary>The long-running campaign tests, which run the common clients with full-size data and add the remaining clients.</summary>
public abstract class AllClients(Place place) : CommonClients(place, isCampaign: true)
{
    private readonly Place _place = place;

    [Fact]
    public Task Multipart_upload_checksums_are_computed_from_the_parts() => Shell.RunAsync("boto multipart_checksums");

    [Fact]
    public Task Every_client_lists_all_keys_with_special_characters_across_pages() => Shell.RunAsync("""
        awkward put | LC_ALL=C sort >keys
        [ "$(uniq keys | wc -l)" = 2500 ]
        lists() { echo "$*"; "$@" | LC_ALL=C sort | diff keys - | head -20; }
        names='import json, sys; [print(json.loads(line)["key"]) for line in sys.stdin]'
        mc_names() { mc ls --json --recursive "$@" s3/$BUCKET | python3 -c "$names"; }
        lists awkward boto list_objects Contents
        lists awkward boto list_objects_v2 Contents
        lists awkward boto list_object_versions Versions
        lists awkward minio
        lists awkward minio use_api_v1
        lists awkward minio include_version
        lists awkward s3fs
        lists javascript minio list
        lists javascript aws list
        lists mc_names
        lists mc_names --versions
        lists rclone lsf --recursive --files-only s3:$BUCKET --s3-list-version 1
        lists rclone lsf --recursive --files-only s3:$BUCKET --s3-list-version 2 --fast-list
        """);

    [Fact]
    public Task S5cmd_uploads_downloads_and_deletes_a_tree() => RoundTripAsync("""
        s5cmd mb s3://$BUCKET
        s5cmd cp tree/ s3://$BUCKET/
        s5cmd cp "s3://$BUCKET/*" back/
        s5cmd rm "s3://$BUCKET/*"
        s5cmd rb s3://$BUCKET
        """);

    [Fact]
    public Task Mc_mirrors_a_tree_in_both_directions_and_deletes_it() => RoundTripAsync("""
        mc mb s3/$BUCKET
        mc mirror tree s3/$BUCKET >/dev/null
        mc diff tree s3/$BUCKET | diff - /dev/null
        mc stat s3/$BUCKET/big
        mc mirror s3/$BUCKET back >/dev/null
        mc rm --recursive --force s3/$BUCKET >/dev/null
        mc rb s3/$BUCKET

        mc mb s3/$BUCKET
        echo last | mc pipe s3/$BUCKET/piped
        [ "$(mc cat s3/$BUCKET/piped)" = last ]
        mc rb --force s3/$BUCKET
        """);

    [Fact]
    public Task S3cmd_syncs_a_tree_in_both_directions_and_deletes_it() => RoundTripAsync("""
        s3cmd mb s3://$BUCKET
        s3cmd sync tree/ s3://$BUCKET/ >/dev/null
        s3cmd mv s3://$BUCKET/big s3://$BUCKET/moved
        mv tree/big tree/moved
        s3cmd info s3://$BUCKET s3://$BUCKET/moved
        mkdir back
        s3cmd sync s3://$BUCKET/ back/ >/dev/null
        s3cmd del --recursive --force s3://$BUCKET >/dev/null
        s3cmd rb s3://$BUCKET
        """);

    [Theory]
    [InlineData("aws")]
    [InlineData("minio")]
    public Task JavaScript_SDKs_round_trip_a_tree(string sdk) => RoundTripAsync($"javascript {sdk}");

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    public async Task Restic_backs_up_checks_restores_and_prunes(int stoppedNodes)
    {
        Shell.WriteTree(Files);
        Shell.WriteFile("tree/big", BigBytes / 4);
        await Shell.RunAsync("""
            restic init
            restic backup tree
            rm -r tree/plain
            restic backup tree
            """);
        await _place.AdvanceAsync(minutes: 6);
        try
        {
            await SwitchNodesAsync("stop");
            await Shell.RunAsync("""
                restic check --read-data
                restic forget --keep-last 1 --prune --max-unused 0
                restic restore latest --target back
                diff -r tree back/tree
                """);
        }
        finally
        {
            await SwitchNodesAsync("start");
        }

        Task SwitchNodesAsync(string verb) =>
            Task.WhenAll(Enumerable.Range(0, stoppedNodes).Select(node => _place.ControlAsync($"nodes/{3 * node}/{verb}")));
    }

    private Task RoundTripAsync(string script)
    {
        Shell.WriteTree(Files);
        Shell.WriteFile("tree/big", BigBytes);
        return Shell.RunAsync($"{script}\ndiff -r tree back");
    }
}
