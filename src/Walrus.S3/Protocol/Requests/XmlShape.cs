using System.Xml;
using System.Xml.Linq;
using System.Xml.Schema;

namespace Walrus.S3.Protocol.Requests;

/// <summary>
/// What an element of a request's document may contain. Everything else is rejected, because ignoring it would change the meaning of the
/// request: a lifecycle rule whose filter is ignored deletes every object. A name alone stands for an element with a value.
/// </summary>
internal sealed class XmlShape
{
    // Null for an unsupported feature, and empty for an element with a value.
    private readonly XmlShape[]? _children;
    private readonly bool _repeats;

    private XmlShape(string name, XmlShape[]? children, bool repeats) => (Name, _children, _repeats) = (name, children, repeats);

    public string Name { get; }

    public static implicit operator XmlShape(string name) => One(name);

    /// <summary>An element that occurs at most once in its parent.</summary>
    public static XmlShape One(string name, params XmlShape[] children) => new(name, children, repeats: false);

    public static XmlShape Many(string name, params XmlShape[] children) => new(name, children, repeats: true);

    /// <summary>An element with any content, which the document's reader rejects with an error of its own.</summary>
    public static XmlShape Unsupported(string name) => new(name, children: null, repeats: true);

    /// <exception cref="XmlException">The element contains something that this shape does not have.</exception>
    public void Require(XElement element)
    {
        if (_children is null)
            return;
        if (element.Attributes().FirstOrDefault(IsUnknown) is { } attribute)
            throw new XmlException($"{Name} has the unknown attribute {attribute.Name}.");
        if (_children is not [] && element.Nodes().OfType<XText>().Any(static text => !string.IsNullOrWhiteSpace(text.Value)))
            throw new XmlException($"{Name} contains text, but takes only elements such as {_children[0].Name}.");

        Span<bool> seen = stackalloc bool[_children.Length];
        foreach (XElement child in element.Elements())
        {
            string name = child.Name.LocalName;
            int index = Array.FindIndex(_children, known => known.Name == name);
            if (index < 0)
                throw new XmlException($"{Name} has the unknown element {name}.");
            if (seen[index] && !_children[index]._repeats)
                throw new XmlException($"{Name} has more than one {name}.");
            seen[index] = true;
            _children[index].Require(child);
        }
    }

    // Any element may have attributes of XML Schema. Some serializers send a grantee's type in another namespace, or in none.
    private bool IsUnknown(XAttribute attribute) =>
        !attribute.IsNamespaceDeclaration && attribute.Name.NamespaceName != XmlSchema.InstanceNamespace
        && (Name != "Grantee" || attribute.Name is { NamespaceName: "", LocalName: not "type" });
}
