global using Akka.Zab.Server.Cli;
global using Akka.Zab.Server.Configuration;
global using Akka.Zab.Server.Host;
