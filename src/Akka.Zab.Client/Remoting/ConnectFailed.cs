using Akka.Actor;

namespace Akka.Zab.Client.Remoting;

/// <summary>Published on the event stream when the socket transport cannot open a connection.</summary>
internal sealed record ConnectFailed(Address Remote, Exception Cause) : INoSerializationVerificationNeeded;
