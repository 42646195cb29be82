apiVersion: v2
name: zab
description: An Akka.Zab ensemble with TLS, a superuser and scheduled backups.
version: 0.16.0
appVersion: 0.16.0
