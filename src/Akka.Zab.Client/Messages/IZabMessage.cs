namespace Akka.Zab.Client;

/// <summary>
/// Marks the messages that Akka.Zab sends between actor systems. The serializer is bound to this interface and rejects
/// every other type.
/// </summary>
public interface IZabMessage;
