using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace Akka.Zab.Client.Codecs;

/// <summary>How one kind of message travels: under which name, and with which fields.</summary>
/// <param name="name">Short, with its version: <c>create/1</c>. Never given to anything else.</param>
/// <param name="type">The message's type in this program.</param>
internal abstract class MessageFormat(string name, Type type)
{
    private const DynamicallyAccessedMemberTypes Constructors =
        DynamicallyAccessedMemberTypes.PublicConstructors | DynamicallyAccessedMemberTypes.NonPublicConstructors;

    public const int MaxNameLength = 40;

    public string Name { get; } = name.Length <= MaxNameLength ? name : throw new ArgumentException($"{name} is no short name.");

    public Type Type => type;

    public abstract void Write(FieldCodec fields, object message);

    public abstract object Read(FieldCodec fields);

    /// <param name="name">Its name.</param>
    /// <param name="fields">
    /// Makes the message anew from its fields, in an order that never changes. A new field comes last.
    /// </param>
    public static MessageFormat Of<[DynamicallyAccessedMembers(Constructors)] T>(string name, Func<FieldCodec, T, T> fields)
        where T : class => new Record<T>(name, fields);

    private sealed class Record<[DynamicallyAccessedMembers(Constructors)] T>(string name, Func<FieldCodec, T, T> fields)
        : MessageFormat(name, typeof(T)) where T : class
    {
        // What a field is that the other side did not write.
        private readonly T _blank = (T)RuntimeHelpers.GetUninitializedObject(typeof(T));

        public override void Write(FieldCodec to, object message) => fields(to, (T)message);

        public override object Read(FieldCodec from) => fields(from, _blank);
    }
}
