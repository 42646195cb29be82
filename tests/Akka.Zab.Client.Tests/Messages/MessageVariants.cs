using System.Reflection;
using Akka.Actor;
using Akka.Zab.Client.Actors;
using Akka.Zab.Client.Leadership;

namespace Akka.Zab.Client.Tests;

/// <summary>Builds distinct values of a type. Two calls return equal values that share no array or list.</summary>
internal static class MessageVariants
{
    private const BindingFlags Members = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    /// <summary>The properties that equality ignores, because a test cannot know them.</summary>
    private static readonly (Type, string)[] Ignored =
    [
        (typeof(LockAcquired), nameof(LockAcquired.LockNode)), (typeof(BecomeLeader), nameof(BecomeLeader.LockNode)),
        (typeof(ErrorReply), nameof(ErrorReply.Detail)),
    ];

    /// <summary>Returns the variants, ordinary ones first.</summary>
    public static object?[] Of(Type type) => type switch
    {
        _ when Nullable.GetUnderlyingType(type) is { } inner => [.. Of(inner), null],
        _ when type == typeof(bool) => [false, true],
        _ when type == typeof(int) => [1, 2],
        _ when type == typeof(long) => [1L, 2L],
        _ when type == typeof(TimeSpan) => [TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(2)],
        _ when type == typeof(string) => ["a", "b", "a, b", "a\", \"b", "null", null],
        _ when type == typeof(IActorRef) => [new NamedActor("a"), new NamedActor("b")],
        _ when type == typeof(byte[]) => [.. Arrays(typeof(byte), [(byte)5, (byte)6], 1 << 20)],
        _ when type == typeof(ReadRequest) => [new GetData("/a"), new GetChildren("/a")],
        _ when type == typeof(Request) || type == typeof(WriteRequest) =>
            [new SetData("/a", [1]), new SetData("/a", [2]), new Delete("/a")],
        _ when type == typeof(Reply) => [new DataReply([1], default), new DataReply([2], default), new DoneReply()],
        _ when type == typeof(FollowedState) =>
        [
            new FollowedState("/a"), new FollowedState("/b"), new FollowedState("/a", ("/a", [5]), ("/a/b", [5])),
            new FollowedState("/a", ("/a", [5]), ("/a/c", [5])),
            .. Of(typeof(byte[])).Select(data => new FollowedState("/a", ("/a", (byte[]?)data))),
        ],
        { IsEnum: true } => [.. Enum.GetValues(type).Cast<object>().Distinct().Take(2)],
        { GenericTypeArguments: [var item] } when type.IsAssignableFrom(item.MakeArrayType()) =>
            [.. Arrays(item, Of(item), 100_000)],
        _ when IsRecord(type) => [.. Records(type)],
        _ => throw new NotSupportedException($"Add values of {type} to {nameof(MessageVariants)}."),
    };

    public static bool IsRecord(Type type) => type.GetMethod("PrintMembers", Members) is not null;

    /// <summary>Yields a record, and its copies with one property changed.</summary>
    private static IEnumerable<object> Records(Type type)
    {
        var constructor = type.GetConstructors(Members)
            .Where(one => one.GetParameters().All(parameter => parameter.ParameterType != type))
            .MaxBy(one => one.GetParameters().Length)!;
        var properties = type.GetProperties(Members)
            .Where(property => property.CanWrite && !Ignored.Contains((type, property.Name)))
            .ToDictionary(property => property, property => Of(property.PropertyType));
        var arguments = Array.ConvertAll(constructor.GetParameters(), parameter => Of(parameter.ParameterType)[0]);

        yield return With(null, null);
        foreach (var (property, values) in properties)
            foreach (var value in values.Skip(1))
                yield return With(property, value);

        object With(PropertyInfo? changed, object? value)
        {
            var record = constructor.Invoke(arguments);
            foreach (var (property, values) in properties)
                property.SetValue(record, property == changed ? value : values[0]);
            return record;
        }
    }

    private static IEnumerable<Array?> Arrays(Type type, object?[] items, int longLength)
    {
        object?[][] contents = [.. items.Select(item => new[] { item }), [], items[..2], [items[1], items[0]]];
        foreach (var content in contents) yield return Make(content);
        yield return null;

        var many = new object?[longLength];
        Array.Fill(many, items[0]);
        yield return Make(many);
        many[longLength / 2] = items[1];
        yield return Make(many);

        Array Make(object?[] content)
        {
            var array = Array.CreateInstance(type, content.Length);
            Array.Copy(content, array, content.Length);
            return array;
        }
    }

    private sealed class NamedActor(string name) : MinimalActorRef
    {
        public override ActorPath Path { get; } = new RootActorPath(new Address("akka", "test")) / name;

        public override IActorRefProvider Provider => throw new NotSupportedException();
    }
}
