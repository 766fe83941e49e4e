using System.Security.Cryptography.X509Certificates;
using Walrus.Cli.S3;
using Walrus.Support.Servers;

namespace Walrus.Scenario.Tests.Cli.S3;

public sealed class TrustBundleTests
{
    [Fact]
    public void The_bundle_keeps_what_was_trusted_before_and_does_not_grow_when_it_is_made_again()
    {
        using TemporaryFolder folder = new();
        string server = Issue("server"), company = Issue("company");

        string bundle = TrustBundle.Write(server, folder.Path, name => name == "AWS_CA_BUNDLE" ? company : null);

        using X509Store system = new(StoreName.Root, StoreLocation.LocalMachine, OpenFlags.ReadOnly);
        Assert.Superset(Thumbprints([.. system.Certificates, .. Read(server), .. Read(company)]), Thumbprints(Read(bundle)));
        Assert.Equal(bundle, TrustBundle.Write(server, folder.Path, _ => bundle));

        string Issue(string name) => new TestAuthority().Issue().Install(Directory.CreateDirectory(folder.Of(name)).FullName)[1];
    }

    private static HashSet<string> Thumbprints(X509Certificate2Collection all) => [.. all.Select(static one => one.Thumbprint)];

    private static X509Certificate2Collection Read(string file)
    {
        X509Certificate2Collection certificates = [];
        certificates.ImportFromPemFile(file);
        return certificates;
    }
}
