namespace Akka.Zab.Client;

/// <summary>
/// The metrics and traces of <see cref="ZabClient"/> and the recipes. Pass these names to OpenTelemetry's
/// <c>AddMeter</c> and <c>AddSource</c>, or to a <c>MeterListener</c> and an <c>ActivityListener</c>. Names and
/// attributes follow OpenTelemetry's semantic conventions for database clients, version 1.36.0; those without a
/// convention start with <c>zab.</c>. Without a listener, nothing is measured or allocated.
/// </summary>
/// <remarks>
/// <para>
/// Each metric's description names its own attributes. All but the <c>zab.client.work</c> metrics also have
/// <c>db.system.name</c> (<c>akka.zab</c> over Akka.Remote, <c>zookeeper</c> over ZooKeeper's protocol) and, with a
/// chroot, <c>db.namespace</c>. A call's duration has <c>server.address</c> and <c>server.port</c>, and after a
/// <see cref="ZabError"/> also <c>db.response.status_code</c>.
/// </para>
/// <para>
/// Each call is a span of kind <c>CLIENT</c>, named after its operation and the chroot, with its duration's attributes
/// and <c>zab.path</c>. A retry adds a <c>retry</c> event to the span. Waiting for a hold is a span named after the
/// recipe, with the recipe's calls as children.
/// </para>
/// </remarks>
public static class ZabTelemetry
{
    /// <summary>The name of the meter.</summary>
    public const string MeterName = "Akka.Zab.Client";

    /// <summary>The name of the activity source.</summary>
    public const string ActivitySourceName = "Akka.Zab.Client";

    /// <summary>The version of the semantic conventions that names and attributes follow.</summary>
    public const string SchemaUrl = "https://opentelemetry.io/schemas/1.36.0";
}
