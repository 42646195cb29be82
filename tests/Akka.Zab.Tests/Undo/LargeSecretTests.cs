using Akka.Zab.Client;
using Akka.Zab.Client.Restoring;
using Akka.Zab.Client.Transport;

namespace Akka.Zab.Tests.Undo;

/// <summary>A value that fills a request cannot share a transaction with its final ACL.</summary>
public sealed class LargeSecretTests
{
    [Theory]
    [InlineData("ip", true)]
    [InlineData("sasl", false)]
    public void It_is_not_written_under_an_interim_ACL_for_an_address(string scheme, bool isRefused)
    {
        Acl[] acl = [.. Enumerable.Range(0, 9).Select(user => new Acl(Permissions.All, "sasl", $"user{user}"))];
        var wanted = new PastZnode($"/{new string('a', 200)}", default) { Data = new byte[9000], Acl = acl };
        var write = new ZnodeWrite(wanted.Path, UndoActions.Create, null, wanted) { ForChildren = Permissions.Create };
        var to = new Destination
        {
            IsExtended = true,
            Identities = [new(scheme, "10.0.0.1")],
            RequestLimit = WireRequests.ExactSize(new Create(wanted.Path, wanted.Data, acl)) + 100,
        };

        var refusal = Record.Exception(() => ZnodeOperations.Of(write, to));

        Assert.Equal(isRefused ? typeof(NoAuthException) : null, refusal?.GetType());
    }
}
