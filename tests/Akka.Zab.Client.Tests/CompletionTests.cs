using System.ComponentModel;
using System.Reflection;

namespace Akka.Zab.Client.Tests;

/// <summary>What an editor offers to an application.</summary>
public sealed class CompletionTests
{
    [Fact]
    public void The_session_protocol_is_hidden_and_what_applications_send_is_not()
    {
        Type[] wire =
        [
            typeof(Connect), typeof(Connected), typeof(ConnectRefused), typeof(Disconnected), typeof(DisconnectReason),
            typeof(Detach), typeof(ClientRequests), typeof(NumberedRequest), typeof(ClientOutputs),
            typeof(ClientOutput), typeof(Ping), typeof(CloseSession), typeof(SetWatches), typeof(SaslLogin),
            typeof(SaslReply), typeof(Refused), typeof(ZabMessageSerializer),
        ];

        var hidden = typeof(ZabClient).Assembly.GetExportedTypes().Where(
            static type => type.GetCustomAttribute<EditorBrowsableAttribute>()?.State == EditorBrowsableState.Never);

        Assert.Equal(wire.ToHashSet(), hidden.ToHashSet());
    }
}
