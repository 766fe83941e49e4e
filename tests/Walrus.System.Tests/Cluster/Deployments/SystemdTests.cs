using System.Text.Json;

namespace Walrus.System.Tests.Cluster.Deployments;

/// <summary>Runs the unit of <c>walrus serve --print-unit</c> under a real systemd, on XFS disks.</summary>
[Suite(Suite.Deployments)]
[Needs(Tool.Hosts, Tool.Systemd, Tool.Xfs)]
public sealed class SystemdTests : IAsyncLifetime
{
    private const string Options = "--gateway-port 21415 --dashboard-port 21416 --s3-port 21417 --node-base-port 21420 --shards 12";
    private const string Photos = "https://localhost:21417/photos";

    // Defines a function that sends a signed request, and trusts the given authority.
    private const string S3 = """
        set -a; . /var/lib/walrus/s3.env; set +a
        s3() {
          curl -fsS --aws-sigv4 aws:amz:us-east-1:s3 -H x-amz-content-sha256:UNSIGNED-PAYLOAD \
            -u "$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY" --cacert "$@"
        }
        """;

    private SystemdHost _host = null!;

    public async ValueTask InitializeAsync()
    {
        _host = await SystemdHost.BootAsync();
        for (int disk = 1; disk <= 4; disk++)
            await MountBlankDiskAsync(disk);
    }

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Fact]
    public async Task The_service_starts_with_a_dead_or_an_unmounted_disk_and_takes_the_replacement()
    {
        await _host.RunAsync("mkdir /mnt/ssd; ln -s /mnt/ssd /var/lib/walrus");
        await InstallAsync("--self-signed server");
        const string Trust = "/var/lib/walrus/tls/authority.pem";
        await _host.RunAsync($"{S3}\nhead -c 300000 /dev/urandom > picture; s3 {Trust} -X PUT {Photos}; s3 {Trust} -T picture {Photos}/a");

        await _host.RunAsync("xfs_io -x -c shutdown /mnt/disk2; systemctl restart walrus");
        await _host.RunAsync($"{S3}\ns3 {Trust} --retry 30 {Photos}/a | cmp - picture");

        await _host.RunAsync("systemctl stop walrus; umount /mnt/disk2; chown nobody /mnt/disk2; systemctl start walrus");
        Assert.Equal(["ok", "missing", "ok", "ok"], await ReadDiskStatesAsync());
        Assert.Equal("", await _host.RunAsync("ls -A /mnt/disk2"));

        await MountBlankDiskAsync(2);
        await Until("the replacement is in use", async () => await ReadDiskStatesAsync() is ["ok", "ok", "ok", "ok"]);
        Assert.Equal("success\n", await _host.RunAsync("systemctl stop walrus; systemctl show walrus --value -p Result"));
    }

    [Fact]
    public async Task A_reload_after_a_renewal_fails_no_upload()
    {
        const string Renew = """
            openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90 -subj /CN=$name -out $name.pem -keyout key.pem \
              -addext subjectAltName=DNS:localhost -addext basicConstraints=critical,CA:FALSE 2>/dev/null
            """;
        await _host.RunAsync($"""
            for name in first second; do {Renew}; cat $name.pem >> trusted.pem; cat $name.pem key.pem > $name.both; done
            install -o nobody first.both /run/tls.pem
            """);
        await InstallAsync("--tls-cert /run/tls.pem --tls-key /run/tls.pem");
        string process = await _host.RunAsync($"{S3}\ns3 trusted.pem -X PUT {Photos}; systemctl show walrus --value -p MainPID");

        await _host.RunAsync($$"""
            {{S3}}
            head -c 300000 /dev/urandom > picture
            (while [ ! -e done ]; do s3 trusted.pem -T picture {{Photos}}/a; touch uploading; done) &
            until [ -e uploading ]; do kill -0 $!; done
            install -o nobody second.both /run/next.pem; mv /run/next.pem /run/tls.pem
            systemctl reload walrus
            s3 second.pem --retry 30 --retry-all-errors {{Photos}}/a | cmp - picture
            touch done; wait $!
            """);

        Assert.Equal(process, await _host.RunAsync("systemctl show walrus --value -p MainPID"));
    }

    /// <summary>Without its error number, the filter kills the server at the first call that it does not allow.</summary>
    [Fact]
    public async Task A_working_server_makes_no_system_call_that_the_units_forbid()
    {
        const string Work = $$"""
            {{S3}}
            trust=/var/lib/walrus/tls/authority.pem
            s3 $trust -X PUT {{Photos}}
            for size in 1000 200000 1000000 20000000; do
              head -c $size /dev/urandom > file; s3 $trust -T file {{Photos}}/$size
            done
            s3 $trust -X POST https://localhost:21417/_walrus/snapshot
            curl -fsS -X PUT -d blob http://127.0.0.1:21415/v1/blobs; curl -fsS http://127.0.0.1:21415/v1/network/status
            systemctl restart walrus
            s3 $trust --retry 30 -r 5000000-5065535 -o /dev/null {{Photos}}/20000000
            s3 $trust {{Photos}}/20000000 | cmp - file
            s3 $trust -X DELETE {{Photos}}/1000000
            """;
        await InstallAsync("--self-signed server", settings: @"SystemCallErrorNumber=\nRestart=no\n");
        string filter = (await _host.RunAsync($"grep ^SystemCallFilter= {SystemdHost.Units}/walrus.service")).TrimEnd();

        await _host.RunAsync(Work);

        Assert.Equal("success\n", await _host.RunAsync("systemctl stop walrus; systemctl show walrus --value -p Result"));
        string[] units = Directory.GetFiles(Path.Combine(Repository.Root, "deploy"), "*.service");
        Assert.All(units, unit => Assert.Contains(filter, File.ReadLines(unit)));

        // The same test notices a call that is missing from the filter.
        await _host.RunAsync($$"""
            echo 'SystemCallFilter=~mincore' >> {{SystemdHost.Units}}/walrus.service.d/test.conf
            systemctl daemon-reload; systemctl start walrus || true
            {{S3}}
            s3 /var/lib/walrus/tls/authority.pem -o /dev/null {{Photos}}/20000000 || true
            """);
        await Until(
            "the filter has killed the server",
            async () => await _host.RunAsync("systemctl show walrus --value -p ExecMainStatus") == "31\n");
    }

    private Task<string> MountBlankDiskAsync(int number) => _host.RunAsync($"""
        image=$(mktemp -p .); truncate -s 320M $image; mkfs.xfs -q $image
        mkdir -p /mnt/disk{number}; mount -o loop $image /mnt/disk{number}; chown nobody /mnt/disk{number}
        """);

    private Task<string> InstallAsync(string options, string settings = "") => _host.RunAsync($$"""
        walrus serve /mnt/disk{1...4} {{Options}} {{options}} --data /var/lib/walrus --user nobody --print-unit > walrus.service
        mv walrus.service {{SystemdHost.Units}}
        mkdir {{SystemdHost.Units}}/walrus.service.d
        printf '[Service]\nWorkingDirectory=/\nStandardOutput=append:/run/walrus.log\n' > {{SystemdHost.Units}}/walrus.service.d/test.conf
        printf '{{settings}}' >> {{SystemdHost.Units}}/walrus.service.d/test.conf
        systemctl daemon-reload
        systemctl start walrus || { cat /run/walrus.log; false; }
        """);

    private async Task<string[]> ReadDiskStatesAsync()
    {
        JsonElement status = JsonElement.Parse(await _host.RunAsync("curl -sS http://127.0.0.1:21415/v1/network/status"));
        return [.. status.GetProperty("processes")[0].GetProperty("disks").EnumerateArray().Select(disk => $"{disk.GetProperty("state")}")];
    }
}
