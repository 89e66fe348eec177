<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.bellwether</groupId>
    <artifactId>bellwether-parent</artifactId>
    <version>${revision}</version>
  </parent>
  <artifactId>bellwether-core</artifactId>
  <name>Bellwether · core</name>
  <description>The embeddable library: consensus, log, state machine, node.</description>
  <properties>
    <maven.deploy.skip>false</maven.deploy.skip>
    <tests.forks>3</tests.forks>
    <java.module.name>org.bellwether.core</java.module.name>
  </properties>
  <dependencies>
    <dependency>
      <groupId>org.bellwether</groupId>
      <artifactId>bellwether-api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
  </dependencies>
  <build>
    <plugins>
      <!-- For the tests of other modules: the contracts' tests, a network in memory, folders, ports. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>test-jar</goal>
            </goals>
            <configuration>
              <includes>
                <include>junit-platform.properties</include>
                <include>org/bellwether/disk/InMemory.class</include>
                <include>org/bellwether/disk/OnDisk.class</include>
                <include>org/bellwether/storage/**</include>
                <include>org/bellwether/transport/**</include>
                <include>org/bellwether/machine/DirectHost.class</include>
                <include>org/bellwether/machine/call/NoCalls.class</include>
                <include>org/bellwether/node/LocalCluster*.class</include>
                <include>org/bellwether/node/Faulty*.class</include>
                <include>org/bellwether/node/ProgramsTest*.class</include>
                <include>org/bellwether/node/OrderedReader*.class</include>
                <include>org/bellwether/node/loop/ThreadLoop.class</include>
              </includes>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
