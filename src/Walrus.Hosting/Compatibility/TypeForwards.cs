using System.Runtime.CompilerServices;
using Walrus.Hosting.Nodes;

[assembly: TypeForwardedTo(typeof(ScrubPlan))]
