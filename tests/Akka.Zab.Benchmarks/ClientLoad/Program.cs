// Measures ZabClient over ZooKeeper's protocol. The script "client" builds it against two versions of the client.
// Arguments: a connect string, and "first" for the first answer alone. Prints one line per figure: name, tab, value.
using System.Diagnostics;

var began = Stopwatch.GetTimestamp();
await ClientLoad.RunAsync(args[0], began, isFirstOnly: args is [_, "first"]);
