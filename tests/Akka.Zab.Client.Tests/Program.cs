using Akka.Zab.Client.Tests.Connection;

// BootClockTests starts this assembly as a program, to read the clock in another time namespace.
Console.WriteLine(BootClockTests.LeaseTime());
