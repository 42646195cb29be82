// Measures ZabClient over ZooKeeper's protocol. The script "client" builds it against two versions of the client.
// Arguments: a connect string, and "first" for the first reply only. Prints one line per result: name, tab, value.
using System.Diagnostics;

var began = Stopwatch.GetTimestamp();
await ClientLoad.RunAsync(args[0], began, isFirstOnly: args is [_, "first"]);
