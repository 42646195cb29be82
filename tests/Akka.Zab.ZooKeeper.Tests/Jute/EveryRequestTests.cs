using System.Buffers;
using System.Collections;
using System.Reflection;
using Akka.Zab.Client;
using Akka.Zab.Client.Diagnostics;
using Akka.Zab.Client.Transport;
using Akka.Zab.ZooKeeper.Jute;

namespace Akka.Zab.ZooKeeper.Tests.Jute;

/// <summary>
/// A new request type must be added to several tables, and these tests fail if one is missed.
/// <c>ZabMessageSerializerTests</c> checks the Akka.NET transport with the same samples.
/// </summary>
public class EveryRequestTests
{
    private const string Root = "/app";

    public static TheoryData<string> Kinds => [.. RequestSamples.All.Select(request => request.GetType().Name)];

    private static Request Sample(string kind) => RequestSamples.All.Single(request => request.GetType().Name == kind);

    [Fact]
    public void Every_request_type_has_a_sample()
    {
        // Only the session sends these, so they are not public.
        Type[] ofSession = [typeof(CloseSession), typeof(Ping), typeof(Refused), typeof(SaslLogin), typeof(SetWatches)];
        var kinds = typeof(Request).Assembly.GetTypes()
            .Where(type => type.IsSubclassOf(typeof(Request)) && type is { IsAbstract: false, IsPublic: true })
            .Concat(ofSession).Append(typeof(AddToNumber));
        Assert.Equal(
            kinds.Select(type => type.Name).Order(), RequestSamples.All.Select(request => request.GetType().Name).Order());
    }

    [Theory, MemberData(nameof(Kinds))]
    public void The_port_decodes_what_the_client_encodes(string kind)
    {
        var request = Sample(kind);
        // A refusal is never sent.
        if (request is Refused) return;
        if (ExtendedWrites.NeedsMulti(request)) request = new Multi([(WriteRequest)request]);
        Assert.True(WireRequests.Has(request, extended: true));
        var output = new ArrayBufferWriter<byte>();
        var writer = new JuteWriter(output);
        WireRequests.Write(ref writer, new NumberedRequest(1, request));
        writer.Flush();
        Assert.InRange(writer.Written - sizeof(int), 1, WireRequests.MaxSize(request));
        var read = RequestDecoder.Decode(output.WrittenSpan[sizeof(int)..], new PendingShapes()).Operation;
        Assert.Equivalent(request, read, strict: true);
    }

    [Theory, MemberData(nameof(Kinds))]
    public void A_client_with_a_chroot_prefixes_every_path(string kind)
    {
        var request = Sample(kind);
        // The client stores its watches under server-side paths.
        if (request is SetWatches) return;
        var expected = PathsOf(request).Select(path => path == "/" ? Root : Root + path);
        Assert.Equal(expected, PathsOf(Chroot.At(Root)!.Into(request)));
    }

    [Theory, MemberData(nameof(Kinds))]
    public void Every_request_has_a_name_in_the_metrics(string kind)
    {
        var request = Sample(kind);
        // The client sends these internally.
        if (request is Ping or SetWatches or SaslLogin or Refused) return;
        Assert.NotEqual("other", OperationNames.Of(request));
    }

    /// <summary>The paths in a request and its parts, except the placeholders of requests that concern no znode.</summary>
    private static IEnumerable<string> PathsOf(Request request)
    {
        foreach (var property in request.GetType().GetProperties(BindingFlags.Public | BindingFlags.Instance))
        {
            var value = property.GetValue(request);
            if (value is string path && property.Name is "Path" or "Prefix" && IsAbout(request, property)) yield return path;
            if (value is not IEnumerable parts) continue;
            foreach (var inner in parts.OfType<Request>().SelectMany(PathsOf)) yield return inner;
        }
    }

    private static bool IsAbout(Request request, PropertyInfo property) =>
        request is not (MultiRead or GetEphemerals) || property.Name == "Prefix";
}
