namespace Akka.Zab.Client.Tests;

public class PathSyntaxTests
{
    [Theory]
    [InlineData("/", null)]
    [InlineData("/a/.../.b", null)]
    [InlineData("", "The path is empty.")]
    [InlineData("a//", "A path must begin with a slash, as in /a//.")]
    [InlineData("/\u0001/./a//", "A path must not contain two slashes in a row.")]
    [InlineData("/\u0001/./a/", "A path must not end with a slash.")]
    [InlineData("/\u0001/./a", "A path must not contain the names . or ..")]
    [InlineData("/a/..", "A path must not contain the names . or ..")]
    [InlineData("/a\u009f/\u0001", "A path must not contain the character U+009F.")]
    [InlineData(
        "/a😀", "A path must not contain the character 😀 (U+1F600), nor any other above U+FFFF, such as most emoji.")]
    public void Reports_the_first_rule_that_a_path_violates(string path, string? message) =>
        Assert.Equal(message, PathSyntax.Describe(path));

    // The client checks a sequential path before the counter is appended, and the server afterwards.
    [Fact]
    public void A_sequential_path_has_the_same_fault_as_the_path_with_its_counter()
    {
        List<string> paths = ["/"];
        for (var length = 1; length <= 6; length++)
        {
            Assert.All(paths, static path =>
                Assert.Equal(PathSyntax.Check(path + "0000000001"), PathSyntax.Check(path, isSequential: true)));
            paths = [.. paths.SelectMany(static path => "/.a\0".Select(next => path + next))];
        }
    }
}
