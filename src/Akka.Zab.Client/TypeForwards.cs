using System.Runtime.CompilerServices;
using Akka.Zab.Client.Dispatch;
using Akka.Zab.Client.Remoting;

// Configuration files name these types with ", Akka.Zab.Client". They are defined in Akka.Zab.Runtime.
[assembly: TypeForwardedTo(typeof(DueScheduler))]
[assembly: TypeForwardedTo(typeof(HandOverExecutorConfigurator))]
[assembly: TypeForwardedTo(typeof(OwnThreadExecutorConfigurator))]
[assembly: TypeForwardedTo(typeof(SocketTransport))]
[assembly: TypeForwardedTo(typeof(IdentifySerializer))]
[assembly: TypeForwardedTo(typeof(NoDeploymentSerializer))]
[assembly: TypeForwardedTo(typeof(NoJsonSerializer))]
[assembly: TypeForwardedTo(typeof(NoProtobufSerializer))]
[assembly: TypeForwardedTo(typeof(WatchSerializer))]
