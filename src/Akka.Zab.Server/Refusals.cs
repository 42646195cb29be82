using System.Net.Sockets;
using Akka.Configuration;
using Akka.Zab.Client;

namespace Akka.Zab.Server;

/// <summary>Turns startup failures into one-sentence messages.</summary>
internal static class Refusals
{
    /// <summary>Returns the message of the most informative inner exception, as a sentence.</summary>
    public static string Sentence(Exception exception) => Problem(exception).Text;

    /// <summary>Returns that sentence, with the settings that it is about.</summary>
    public static SettingProblem Problem(Exception exception)
    {
        var cause = exception;
        for (var inner = exception; inner is not null; inner = Inner(inner))
        {
            cause = inner;
            if (inner is RefusedException or ConfigurationException or IOException) break;
        }
        var message = cause.Message.ReplaceLineEndings(" ").Trim();
        return SettingProblem.Of(cause) with { Text = message is [.., '.' or '?'] ? message : message + "." };
    }

    /// <summary>Returns the bind error behind an exception; null if it has another cause.</summary>
    public static SocketError? OfPort(Exception exception)
    {
        for (var inner = exception; inner is not null; inner = Inner(inner))
            if (inner is SocketException { SocketErrorCode: SocketError.AddressAlreadyInUse or SocketError.AddressNotAvailable } port) return port.SocketErrorCode;
        return null;
    }

    static Exception? Inner(Exception exception)
        => exception is AggregateException { InnerExceptions: [var first, ..] } ? first : exception.InnerException;
}
