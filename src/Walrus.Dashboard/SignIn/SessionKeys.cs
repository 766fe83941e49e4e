using System.Security.Cryptography;
using System.Text;
using System.Xml.Linq;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.AuthenticatedEncryption.ConfigurationModel;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.AspNetCore.DataProtection.Repositories;
using Microsoft.Extensions.DependencyInjection;

namespace Walrus.Dashboard.SignIn;

/// <summary>
/// Provides the data protection key for session cookies. The key is derived from the sign-in secret, so sessions survive a restart and work
/// on every dashboard with the same options, without shared storage.
/// </summary>
/// <remarks>
/// A key ring in the database would not do: a single server has none, and a changed token would not end the sessions. The cost is that one
/// viewer's session cannot be ended at all dashboards. Blazor's own key stays random, because every viewer knows the token.
/// </remarks>
internal sealed class SessionKeys : IXmlRepository, IDisposable
{
    private readonly byte[] _material;
    private readonly ServiceProvider _services;

    public SessionKeys(SignInOptions options)
    {
        _material = Encoding.UTF8.GetBytes(options.KeyMaterial);
        // Use a separate data protection provider. Blazor's key must stay random, because viewers who know the sign-in token could
        // otherwise forge component state.
        ServiceCollection services = new();
        services.AddDataProtection().SetApplicationName("walrus-dashboard").DisableAutomaticKeyGeneration();
        services.Configure<KeyManagementOptions>(keys => keys.XmlRepository = this);
        _services = services.BuildServiceProvider();
    }

    public IDataProtectionProvider Provider => _services.GetRequiredService<IDataProtectionProvider>();

    /// <summary>
    /// The name of the session cookie. It depends on the sign-in secret, because browsers share cookies between dashboards on different
    /// ports of one host.
    /// </summary>
    public string CookieName => $"walrus-session-{Convert.ToHexStringLower(Derive("cookie name", 4))}";

    public IReadOnlyCollection<XElement> GetAllElements()
    {
        using Secret secret = new(Derive("session key", 64));
        XmlSerializedDescriptorInfo key = new AuthenticatedEncryptorDescriptor(new(), secret).ExportToXml();
        XAttribute deserializer = new("deserializerType", key.DeserializerType.AssemblyQualifiedName!);
        return
        [
            new XElement(
                "key",
                new XAttribute("id", new Guid(Derive("key id", 16))),
                new XAttribute("version", 1),
                new XElement("creationDate", DateTimeOffset.UnixEpoch),
                new XElement("activationDate", DateTimeOffset.UnixEpoch),
                new XElement("expirationDate", DateTimeOffset.UnixEpoch.AddYears(1000)),
                new XElement("descriptor", deserializer, key.SerializedDescriptorElement)),
        ];
    }

    public void StoreElement(XElement element, string friendlyName) => throw new NotSupportedException("The session key is derived.");

    public void Dispose() => _services.Dispose();

    private byte[] Derive(string purpose, int length) =>
        HKDF.DeriveKey(HashAlgorithmName.SHA256, _material, length, info: Encoding.UTF8.GetBytes($"walrus-dashboard/1/{purpose}"));
}
