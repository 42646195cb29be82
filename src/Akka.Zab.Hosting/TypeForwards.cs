using System.Runtime.CompilerServices;
using Akka.Zab.Hosting;

// Programs compiled against 0.2 and 0.3 look for these types in this assembly.
[assembly: TypeForwardedTo(typeof(ZabClientActorHostingExtensions))]
[assembly: TypeForwardedTo(typeof(ZabDiscoveryOptions))]
[assembly: TypeForwardedTo(typeof(ZabLeaseOption))]
[assembly: TypeForwardedTo(typeof(ZabSource))]
