# All pods share a few cores. Without its optimizing compiler, Java needs seconds to check a password with the usual rounds.
extraEnv:
  - {name: JAVA_TOOL_OPTIONS, value: "-XX:TieredStopAtLevel=1 -Dbellwether.password.rounds=1000"}
