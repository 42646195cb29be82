using System.Formats.Tar;
using System.IO.Compression;
using System.Net;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace Akka.Zab.Repo.Tests.Containers;

/// <summary>Serves a base image on loopback, under any name. It has ASP.NET Core's variables, but no runtime.</summary>
internal static class StandInRegistry
{
    private const string ManifestType = "application/vnd.docker.distribution.manifest.v2+json";

    public static async Task<WebApplication> StartAsync()
    {
        var (tar, layer) = CreateLayer();
        var config = JsonSerializer.SerializeToUtf8Bytes(new
        {
            architecture = RuntimeInformation.OSArchitecture == Architecture.Arm64 ? "arm64" : "amd64",
            os = "linux",
            config = new
            {
                Env = (string[])
                    ["PATH=/usr/bin", "APP_UID=1654", "ASPNETCORE_HTTP_PORTS=8080", "DOTNET_RUNNING_IN_CONTAINER=true"],
            },
            rootfs = new { type = "layers", diff_ids = new[] { Digest(tar) } },
            history = new[] { new { created_by = "stand-in" } },
        });
        var manifest = JsonSerializer.SerializeToUtf8Bytes(new
        {
            schemaVersion = 2,
            mediaType = ManifestType,
            config = Describe("application/vnd.docker.container.image.v1+json", config),
            layers = new[] { Describe("application/vnd.docker.image.rootfs.diff.tar.gzip", layer) },
        });

        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        var registry = builder.Build();
        var blobs = new[] { config, layer }.ToDictionary(Digest);
        registry.Run(async (HttpContext context) =>
        {
            var body = blobs.GetValueOrDefault(context.Request.Path.Value!.Split('/')[^1], manifest);
            context.Response.ContentType = body == manifest ? ManifestType : "application/octet-stream";
            context.Response.Headers["Docker-Content-Digest"] = Digest(body);
            await context.Response.Body.WriteAsync(body);
        });
        await registry.StartAsync();
        return registry;
    }

    private static (byte[] Tar, byte[] Compressed) CreateLayer()
    {
        using MemoryStream tar = new(), compressed = new();
        using (var writer = new TarWriter(tar))
            writer.WriteEntry(new UstarTarEntry(TarEntryType.Directory, "proc/"));
        using (var gzip = new GZipStream(compressed, CompressionLevel.Fastest)) gzip.Write(tar.ToArray());
        return (tar.ToArray(), compressed.ToArray());
    }

    private static object Describe(string mediaType, byte[] blob) =>
        new { mediaType, size = blob.Length, digest = Digest(blob) };

    private static string Digest(byte[] blob) => $"sha256:{Convert.ToHexStringLower(SHA256.HashData(blob))}";
}
