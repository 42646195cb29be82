using System.Buffers;
using System.Collections;
using System.Collections.ObjectModel;
using System.IO.Pipelines;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Akka.Zab.Client.Subtrees;

/// <summary>Parses and validates an export file.</summary>
internal static class ExportReader
{
    private const long MaxTimeToLiveMs = (1L << 40) - 1;
    private const string DataOnlyHint = " With zab import --data-only, a file needs neither \"type\" nor \"acl\".";

    public static async Task<SubtreeExport> ReadAsync(Stream file, bool needsAcls, CancellationToken cancellationToken)
    {
        var export = await SubtreeExport.FillAsync(
            znodes => ParseAsync(file, new EntrySink(znodes, needsAcls), cancellationToken)).ConfigureAwait(false);
        if (FaultOfStructure(export) is not { } fault) return export;
        export.Dispose();
        throw fault;
    }

    /// <summary>Passes each entry to the sink as soon as it is parsed, and returns the root.</summary>
    private static async Task<string> ParseAsync(Stream file, EntrySink entries, CancellationToken cancellationToken)
    {
        var options = new JsonSerializerOptions(ExportJson.Default.Options)
        {
            TypeInfoResolver = ExportJson.Default.WithAddedModifier(type =>
            {
                if (type.Type == typeof(EntrySink)) type.CreateObject = () => entries;
            }),
        };
        var fileType = (JsonTypeInfo<FileJson>)options.GetTypeInfo(typeof(FileJson));
        var pipe = PipeReader.Create(file, new StreamPipeReaderOptions(leaveOpen: true));
        try
        {
            var head = (await pipe.ReadAtLeastAsync(4, cancellationToken).ConfigureAwait(false)).Buffer;
            if (head.IsEmpty) throw new InvalidDataException("The file is empty.");
            var encoding = EncodingOf(head.Slice(0, Math.Min(4, head.Length)).ToArray());
            pipe.AdvanceTo(head.Start);
            // A byte-order mark becomes that of UTF-8, which the parser skips.
            using var utf8 = encoding is null
                ? pipe.AsStream()
                : Encoding.CreateTranscodingStream(pipe.AsStream(), encoding, Encoding.UTF8);
            return Validate(await JsonSerializer.DeserializeAsync(utf8, fileType, cancellationToken).ConfigureAwait(false));
        }
        catch (JsonException e)
        {
            var cause = e.InnerException is InvalidOperationException { InnerException: DecoderFallbackException }
                ? "The text is not valid UTF-8. Save the file as UTF-8 or UTF-16."
                : e.Message.StartsWith("The JSON value could not be converted", StringComparison.Ordinal)
                    ? "The value has the wrong type or form."
                // The parser's message would quote the rest of the file, with its values.
                : e.Message.Contains("is an invalid JSON literal", StringComparison.Ordinal)
                    ? "The value is not true, false or null. Put text in double quotes."
                    : e.Message.Split([" Path: ", " LineNumber: "], StringSplitOptions.None)[0];
            throw new InvalidDataException($"Invalid JSON in line {e.LineNumber + 1}, at {e.Path}: {cause}", e);
        }
        catch (DecoderFallbackException e)
        {
            throw new InvalidDataException("The file begins as UTF-16 or UTF-32, but is not valid in that encoding.", e);
        }
        finally
        {
            await pipe.CompleteAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Returns the encoding that the byte-order mark names; null for UTF-8.</summary>
    private static Encoding? EncodingOf(byte[] head)
    {
        using var reader = new StreamReader(new MemoryStream(head));
        var text = reader.ReadToEnd();
        if (text.StartsWith("Zab", StringComparison.Ordinal))
        {
            throw new InvalidDataException(
                "The file looks like a backup, not an export. Convert it with \"zab export PATH --from FILE\".");
        }
        if (text.Contains('\0'))
            throw new InvalidDataException("The file is binary, or UTF-16 without a byte-order mark. Use UTF-8.");
        return reader.CurrentEncoding is UTF8Encoding ? null : Encoding.GetEncoding(
            reader.CurrentEncoding.CodePage, EncoderFallback.ExceptionFallback, DecoderFallback.ExceptionFallback);
    }

    private static string Validate(FileJson? file)
    {
        if (file is not { Format: ExportFormat.Name })
            throw new InvalidDataException($"The file is not an export: it lacks \"format\": \"{ExportFormat.Name}\".");
        if (file.Version != ExportFormat.Version)
        {
            throw new InvalidDataException(
                $"The format's version is {file.Version}, and this program reads version {ExportFormat.Version}.");
        }
        if (UnknownField(file.Others) is { } unknown) throw new InvalidDataException(unknown);
        if (file is not { Root: { } root, Znodes: { Parsed: > 0 } entries })
            throw new InvalidDataException("The file needs a \"root\", and at least one entry in \"znodes\".");
        if (PathSyntax.Describe(root) is { } fault) throw new InvalidDataException($"\"root\" is invalid: {fault}");
        return entries.Fault is { } invalid ? throw invalid : root;
    }

    /// <summary>Checks that the sorted znodes form one tree below the root.</summary>
    private static InvalidDataException? FaultOfStructure(SubtreeExport export)
    {
        var ancestors = new Stack<(string Path, ZnodeType Type)>();
        foreach (var znode in export.Znodes)
        {
            var path = znode.Path;
            if (!ZnodePath.IsWithin(path, export.Root))
                return Invalid(path, $"The znode is outside the root, {export.Root}.");
            (string Path, ZnodeType Type) parent;
            while (ancestors.TryPeek(out parent) && !ZnodePath.IsWithin(path, parent.Path)) ancestors.Pop();
            if (parent.Path == path) return Invalid(path, "The znode is listed twice.");
            if (path != export.Root && parent.Path != ZnodePath.Parent(path))
                return Invalid(path, "Its parent is not in the file.");
            if (parent.Type == ZnodeType.Ephemeral) return Invalid(path, "Its parent is ephemeral, and cannot have children.");
            ancestors.Push((path, znode.Type));
        }
        return null;
    }

    private static ExportedZnode ToZnode(ZnodeJson json, string path, bool needsAcl)
    {
        if (UnknownField(json.Others) is { } unknown) throw Invalid(path, unknown);
        var type = json.Type is null && !needsAcl
            ? ZnodeType.Persistent
            : (ZnodeType)Array.IndexOf(ExportFormat.TypeNames, json.Type);
        if (type < 0)
        {
            var names = string.Join(", ", ExportFormat.TypeNames);
            throw Invalid(path, $"\"type\" must be one of {names}.{(json.Type is null ? DataOnlyHint : "")}");
        }
        if (type == ZnodeType.TimeToLive ? json.TtlMs is not (>= 1 and <= MaxTimeToLiveMs) : json.TtlMs is not null)
            throw Invalid(path, $"The type ttl, and no other, needs \"ttlMs\" from 1 to {MaxTimeToLiveMs}.");
        if (json.Sequence < 0) throw Invalid(path, "\"sequence\" must be 0 or more.");
        if (json.HasText == (json.Base64 is not null))
            throw Invalid(path, "The znode needs either \"text\" or \"base64\". For null data, write \"text\": null.");
        if (needsAcl && json.Acl is not { Count: > 0 })
            throw Invalid(path, "\"acl\" needs at least one entry, such as \"world:anyone:rwcda\"." + DataOnlyHint);

        var data = json.Text is null ? json.Base64 : Encoding.UTF8.GetBytes(json.Text);
        Acl[] acl = [.. (json.Acl ?? []).Select(entry => ToAcl(entry ?? "", path, needsAcl))];
        return new ExportedZnode(path, data, acl, type, json.TtlMs ?? 0) { Sequence = json.Sequence };
    }

    private static Acl ToAcl(string text, string path, bool isNeeded)
    {
        // An id may contain colons, but a scheme and the permissions cannot.
        var (first, last) = (text.IndexOf(':', StringComparison.Ordinal), text.LastIndexOf(':'));
        if (first < 1 || last <= first + 1 || PermissionText.Parse(text[(last + 1)..]) is not { } permissions)
        {
            if (!isNeeded) return new Acl(Permissions.None, "", "");
            throw Invalid(
                path, $"The ACL entry \"{JsonEncodedText.Encode(text)}\" is not SCHEME:ID:PERMISSIONS, "
                + $"with letters from {PermissionText.BitOrder}.");
        }
        return new Acl(permissions, text[..first], text[(first + 1)..last]);
    }

    private static string? UnknownField(Dictionary<string, JsonElement>? others) =>
        others is { Count: > 0 } ? $"The field \"{JsonEncodedText.Encode(others.Keys.First())}\" is unknown." : null;

    private static InvalidDataException Invalid(string path, string cause) => new($"{path}: {cause}");

    /// <summary>The collection that the parser fills. It moves each entry to the spool instead of keeping it.</summary>
    internal sealed class EntrySink(ZnodeSpool znodes, bool needsAcls) : Collection<ZnodeJson?>, ICollection
    {
        public int Parsed { get; private set; }

        /// <summary>The first invalid entry. It is reported only if the file has the right format and version.</summary>
        public InvalidDataException? Fault { get; private set; }

        // The parser takes the position in its error messages from this count.
        int ICollection.Count => Parsed;

        protected override void InsertItem(int index, ZnodeJson? item)
        {
            Parsed++;
            if (Fault is not null) return;
            try
            {
                if ((item?.Path is null ? "It has no \"path\"." : PathSyntax.Describe(item.Path)) is { } invalid)
                    throw new InvalidDataException($"Entry {Parsed} of \"znodes\": {invalid}");
                znodes.Add(ToZnode(item!, item!.Path!, needsAcls));
            }
            catch (InvalidDataException e)
            {
                Fault = e;
            }
        }
    }

    internal sealed class FileJson
    {
        public string? Format { get; set; }

        public int Version { get; set; }

        public string? Root { get; set; }

        public EntrySink? Znodes { get; set; }

        [JsonExtensionData]
        public Dictionary<string, JsonElement>? Others { get; set; }
    }

    internal sealed class ZnodeJson
    {
        public string? Path { get; set; }

        public string? Type { get; set; }

        public long? TtlMs { get; set; }

        public int Sequence { get; set; }

        public string? Text
        {
            get;
            set
            {
                field = value;
                HasText = true;
            }
        }

        public byte[]? Base64 { get; set; }

        public List<string?>? Acl { get; set; }

        [JsonExtensionData]
        public Dictionary<string, JsonElement>? Others { get; set; }

        /// <summary>True if the field is present, even if it is null.</summary>
        internal bool HasText { get; private set; }
    }
}

/// <summary>The generated parser of export files, which also works with Native AOT.</summary>
[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata, PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    AllowDuplicateProperties = false, AllowTrailingCommas = true, ReadCommentHandling = JsonCommentHandling.Skip)]
[JsonSerializable(typeof(ExportReader.FileJson))]
[JsonSerializable(typeof(JsonElement))]
internal sealed partial class ExportJson : JsonSerializerContext;
