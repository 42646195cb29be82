using Akka.Actor;

namespace Akka.Zab.Remoting;

/// <summary>Addresses of actor systems as peers state them.</summary>
internal static class Addresses
{
    private const int LongestName = 255;

    /// <summary>Returns null unless the address is valid.</summary>
    public static Address? Read(Proto address) =>
        Valid(new Address(address[4].Text, address[1].Text, address[2].Text, address.Int32(3)));

    public static Proto Write(Address address) => Proto.Of(
        Proto.Field(1, address.System), Proto.Field(2, address.Host!), Proto.Field(3, address.Port ?? 0), Proto.Field(4, address.Protocol));

    /// <summary>The address in an actor's path; null unless it is valid.</summary>
    public static Address? Of(string path) => ActorPath.TryParseAddress(path, out var address) ? Valid(address) : null;

    /// <summary>Adds Akka.Remote's prefix to a transport's scheme: <c>tcp</c> becomes <c>akka.tcp</c>.</summary>
    public static Address ForActors(Address address) => address.WithProtocol($"akka.{address.Protocol}");

    /// <summary>Where an address is dialled. Two addresses with the same endpoint cannot belong to two processes.</summary>
    public static (string? Host, int? Port) Endpoint(Address address) => (address.Host, address.Port);

    /// <summary>The part of an actor's path after the given address; null if the path has another address.</summary>
    public static string? Below(string address, string path) =>
        path.Length > address.Length && path[address.Length] == '/' && path.StartsWith(address, StringComparison.Ordinal)
            ? path[address.Length..]
            : null;

    // Akka.Remote puts addresses into paths and actor names, so a delimiter in one would change their meaning.
    private static Address? Valid(Address address) =>
        address is { Port: > 0 and <= ushort.MaxValue, Host: { } host } && IsName(address.Protocol) && IsName(address.System)
        && (host is ['[', .. var literal, ']'] ? IsName(literal, "-_.:%") : IsName(host))
            ? address
            : null;

    private static bool IsName(string name, string punctuation = "-_.") =>
        name.Length is > 0 and <= LongestName && name.All(letter => char.IsLetterOrDigit(letter) || punctuation.Contains(letter));
}
