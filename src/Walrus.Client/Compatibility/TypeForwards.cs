using System.Runtime.CompilerServices;
using Walrus.Client.Founding;

[assembly: TypeForwardedTo(typeof(KeyMissingException))]
[assembly: TypeForwardedTo(typeof(KeyRing))]
[assembly: TypeForwardedTo(typeof(NetworkFounder))]
[assembly: TypeForwardedTo(typeof(NetworkPlan))]
