using System.Globalization;
using Akka.Actor;
using Akka.Configuration;
using Akka.Routing;

namespace Akka.Zab.Client.Coordination;

/// <summary>A fencing token that a test has put into an actor's props, in place of a lease.</summary>
/// <remarks>The token is in the deployment's configuration, because every copy of the props keeps that.</remarks>
internal static class GivenToken
{
    private const string Key = "zab-test-fencing-token";

    public static Props AddTo(Props props, long token)
    {
        var config = ConfigurationFactory.ParseString(string.Create(CultureInfo.InvariantCulture, $"{Key} = {token}"));
        return props.WithDeploy(
            new Deploy(props.Deploy.Path, config, NoRouter.Instance, Deploy.NoScopeGiven, Deploy.NoDispatcherGiven));
    }

    /// <summary>Returns the token of an actor or its nearest ancestor that has one; null if none has.</summary>
    public static long? Of(IActorContext context)
    {
        if (Of(context.Props) is { } own) return own;
        for (var actor = context.Parent; actor is ActorRefWithCell local && actor.Path.Depth > 1; actor = local.Parent)
            if (Of(local.Underlying.Props) is { } inherited) return inherited;
        return null;
    }

    private static long? Of(Props props) => props.Deploy.Config.HasPath(Key) ? props.Deploy.Config.GetLong(Key) : null;
}
