using Akka.IO;
using Akka.Remote.Transport.DotNetty;

namespace Akka.Zab.Client.Remoting;

/// <summary>
/// Recognizes the error with which Akka.NET reports that it is still scanning a certificate folder or store. Only its text
/// distinguishes it from a failed scan.
/// </summary>
internal static class CertificateLookup
{
    private const string Pending = "has not finished";

    /// <summary>The text of that error. The check provokes it with a new source, whose first scan cannot have finished.</summary>
    public static AkkaInternal Requirement { get; } = new(
        $"the text \"{Pending}\" in the errors of TlsCertificateSource",
        "A certificate folder or store that cannot be used is reported only after a timeout.",
        static () =>
        {
            var source = TlsCertificateSource.FromFolder(Path.Combine(Path.GetTempPath(), Path.GetRandomFileName()), null);
            try
            {
                _ = DotNettySslSetup.FromSource(source, false, false, false, null).Certificate;
                return false;
            }
            catch (InvalidOperationException e)
            {
                return IsPending(e);
            }
        });

    /// <summary>True if the error says that the scan is still running.</summary>
    public static bool IsPending(Exception error) => error.Message.Contains(Pending, StringComparison.Ordinal);
}
