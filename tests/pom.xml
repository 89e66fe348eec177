<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.bellwether</groupId>
    <artifactId>bellwether-parent</artifactId>
    <version>${revision}</version>
  </parent>
  <artifactId>bellwether-tests</artifactId>
  <name>Bellwether · tests</name>
  <description>Tests of the whole program: processes, real clients, the manual, packages, architecture. Not shipped.</description>
  <properties>
    <maven.install.skip>true</maven.install.skip>
    <jar.skipIfEmpty>true</jar.skipIfEmpty>
  </properties>
  <dependencies>
    <dependency>
      <groupId>org.bellwether</groupId>
      <artifactId>bellwether-cli</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.bellwether</groupId>
      <artifactId>bellwether-embedded</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- The most common Redis clients in Java. They must work unchanged. -->
    <dependency>
      <groupId>redis.clients</groupId>
      <artifactId>jedis</artifactId>
      <version>8.0.2</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.lettuce</groupId>
      <artifactId>lettuce-core</artifactId>
      <version>${lettuce.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.bucket4j</groupId>
      <artifactId>bucket4j_jdk17-lettuce</artifactId>
      <version>8.15.0</version>
      <scope>test</scope>
    </dependency>
    <!-- etcd's client for Java. -->
    <dependency>
      <groupId>io.etcd</groupId>
      <artifactId>jetcd-core</artifactId>
      <version>0.8.6</version>
      <scope>test</scope>
    </dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <!-- Maven puts target/classes on the class path, but this module has only tests. -->
          <compilerArgs combine.children="append">
            <arg>-Xlint:-path</arg>
          </compilerArgs>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <bellwether.test.aot>${tests.aot}</bellwether.test.aot>
            <!-- For the tests that run Maven. -->
            <maven.repo.local>${settings.localRepository}</maven.repo.local>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
  <profiles>
    <!-- Fixtures of other modules, which exist only where tests are compiled. -->
    <profile>
      <id>tests</id>
      <activation>
        <property>
          <name>!maven.test.skip</name>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>org.bellwether</groupId>
          <artifactId>bellwether-storage</artifactId>
          <type>test-jar</type>
        </dependency>
        <dependency>
          <groupId>org.bellwether</groupId>
          <artifactId>bellwether-core</artifactId>
          <type>test-jar</type>
        </dependency>
        <dependency>
          <groupId>org.bellwether</groupId>
          <artifactId>bellwether-etcd</artifactId>
          <type>test-jar</type>
        </dependency>
        <dependency>
          <groupId>org.bellwether</groupId>
          <artifactId>bellwether-cli</artifactId>
          <type>test-jar</type>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
