<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>org.bellwether</groupId>
  <artifactId>bellwether-parent</artifactId>
  <version>${revision}</version>
  <packaging>pom</packaging>
  <name>Bellwether</name>
  <description>A replicated key-value store: one leader orders every write, every replica serves reads.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0</url>
    </license>
  </licenses>

  <!-- A module may use only the modules above it. ArchitectureTest checks that. -->
  <modules>
    <module>api</module>
    <module>state/lua</module>
    <module>state/fields</module>
    <module>state/storage</module>
    <module>state/storage-rocksdb</module>
    <module>state/machine</module>
    <module>replication/raft</module>
    <module>replication/core</module>
    <module>state/redis</module>
    <module>archive</module>
    <module>protocols/frontend</module>
    <module>protocols/resp</module>
    <module>protocols/http</module>
    <module>protocols/etcd</module>
    <module>protocols/console</module>
    <module>server</module>
    <module>embedded</module>
    <module>simulation</module>
    <module>cli</module>
    <module>tests</module>
    <module>bench</module>
  </modules>

  <properties>
    <!-- The version of the program, its packages and its libraries stands only here. -->
    <revision>0.6.0</revision>
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <maven.compiler.release>25</maven.compiler.release>
    <jdk.range>[25,)</jdk.range>
    <!-- If Maven runs on such a JDK, it compiles in its own JVM, which is the fastest way. -->
    <javac.useMavenJdk>IfMatch</javac.useMavenJdk>
    <repository.root>..</repository.root>
    <!-- Published libraries change both. -->
    <maven.deploy.skip>true</maven.deploy.skip>
    <java.module.name>org.bellwether</java.module.name>
    <javadoc.checks>none</javadoc.checks>
    <!-- Further options for the JVMs of tests. -->
    <argLine/>
    <!-- A module whose fixtures other modules use sets this to `package`. -->
    <tests.jar.phase>none</tests.jar.phase>
    <!-- A module with sockets sets the first to the second. Netty then watches every buffer, and NoLeaks
         says which were lost. The stack trace of each release would only add detail to an error. -->
    <tests.leaks/>
    <tests.leaks.watched>-Dio.netty.leakDetection.level=simple -Dio.netty.leakDetection.samplingInterval=1 -Dio.netty.leakDetection.trackClose=false -Dio.netty.customResourceLeakDetector=org.bellwether.frontend.NoLeaks$Recorder</tests.leaks.watched>
    <!-- The tags of the tests that `mvn verify` leaves out. -->
    <tests.excluded>integration,long</tests.excluded>
    <!-- The other tests find no program on their PATH, so none that is installed can change a result. -->
    <tests.path>/nonexistent</tests.path>
    <!-- Whether the processes of tests get a JVM cache; see BellProgram. -->
    <tests.aot>false</tests.aot>
    <!-- A node fills two segments of its log with zeros when it starts. -->
    <tests.segments>-Dbellwether.test.segment.bytes=1048576</tests.segments>
    <!-- Most tests end before code of the slower compiler, C2, would pay off. -->
    <tests.compiler>-XX:TieredStopAtLevel=1</tests.compiler>
    <netty.version>4.2.21.Final</netty.version>
    <junit.version>6.1.3</junit.version>
    <archunit.version>1.5.1</archunit.version>
    <errorprone.version>2.53.0</errorprone.version>
    <nullaway.version>0.14.4</nullaway.version>
    <jspecify.version>1.0.1</jspecify.version>
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.6.8</logback.version>
    <picocli.version>4.7.7</picocli.version>
    <hash4j.version>0.31.0</hash4j.version>
    <gson.version>2.15.0</gson.version>
    <rocksdb.version>10.10.1.1</rocksdb.version>
    <rocksdb.platform>linux64</rocksdb.platform>
    <jmh.version>1.37</jmh.version>
    <async.profiler.version>4.4</async.profiler.version>
    <lettuce.version>7.7.0.RELEASE</lettuce.version>
    <micrometer.version>1.18.0</micrometer.version>
    <!-- The version that Micrometer uses. -->
    <prometheus.version>1.10.0</prometheus.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <aws.sdk.version>2.59.7</aws.sdk.version>
    <protobuf.version>4.36.2</protobuf.version>
    <uuid.generator.version>5.2.0</uuid.generator.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- All network connections. -->
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <!-- Backups in S3: signatures, credentials of roles, multipart uploads. -->
      <dependency>
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>bom</artifactId>
        <version>${aws.sdk.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <!-- Annotations for null-safety, used only at compile time. -->
      <dependency>
        <groupId>org.jspecify</groupId>
        <artifactId>jspecify</artifactId>
        <version>${jspecify.version}</version>
      </dependency>
      <!-- The only dependency of core. A program that embeds it chooses the logger. -->
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-simple</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <!-- The logging backend of `bell` alone: levels that change at run time, and a writer thread. -->
      <dependency>
        <groupId>ch.qos.logback</groupId>
        <artifactId>logback-classic</artifactId>
        <version>${logback.version}</version>
      </dependency>
      <!-- The command line: options, help, completion; one small jar. -->
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <!-- XXH3, by which Redis's DIGEST is defined. -->
      <dependency>
        <groupId>com.dynatrace.hash4j</groupId>
        <artifactId>hash4j</artifactId>
        <version>${hash4j.version}</version>
      </dependency>
      <!-- JSON. Protobuf uses it too, and would bring an old version. -->
      <dependency>
        <groupId>com.google.code.gson</groupId>
        <artifactId>gson</artifactId>
        <version>${gson.version}</version>
        <exclusions>
          <exclusion>
            <groupId>com.google.errorprone</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <!-- Metrics for Prometheus. -->
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-core</artifactId>
        <version>${micrometer.version}</version>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-registry-prometheus</artifactId>
        <version>${micrometer.version}</version>
        <exclusions>
          <!-- The binary format, with its own copy of Protobuf: 2 MB. Prometheus also reads text. -->
          <exclusion>
            <groupId>io.prometheus</groupId>
            <artifactId>prometheus-metrics-exposition-formats</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>io.prometheus</groupId>
        <artifactId>prometheus-metrics-exposition-textformats</artifactId>
        <version>${prometheus.version}</version>
      </dependency>
      <!-- UUID version 7: unique, sortable by time, increasing within a process. -->
      <dependency>
        <groupId>com.fasterxml.uuid</groupId>
        <artifactId>java-uuid-generator</artifactId>
        <version>${uuid.generator.version}</version>
      </dependency>
      <!-- Tables that are larger than memory. The classifier selects the jar for one operating system, with all its
           CPUs: 29 MB for Linux with glibc, instead of 84. Version 11 has no such jars. -->
      <dependency>
        <groupId>org.rocksdb</groupId>
        <artifactId>rocksdbjni</artifactId>
        <version>${rocksdb.version}</version>
        <classifier>${rocksdb.platform}</classifier>
      </dependency>
      <!-- The messages of etcd's clients, and their JSON form. -->
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-java</artifactId>
        <version>${protobuf.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-java-util</artifactId>
        <version>${protobuf.version}</version>
        <exclusions>
          <exclusion>
            <groupId>com.google.errorprone</groupId>
            <artifactId>*</artifactId>
          </exclusion>
          <exclusion>
            <groupId>com.google.code.findbugs</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <!-- Makes certificates, which Java cannot do without calling keytool. -->
      <dependency>
        <groupId>org.bouncycastle</groupId>
        <artifactId>bcpkix-jdk18on</artifactId>
        <version>${bouncycastle.version}</version>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit</artifactId>
        <version>${archunit.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bellwether</groupId>
        <artifactId>bellwether-api</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bellwether</groupId>
        <artifactId>bellwether-lua</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bellwether</groupId>
        <artifactId>bellwether-fields</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bellwether</groupId>
        <artifactId>bellwether-storage</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bellwether</groupId>
        <artifactId>bellwether-storage-rocksdb</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bellwether</groupId>
        <artifactId>bellwether-machine</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bellwether</groupId>
        <artifactId>bellwether-raft</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bellwether</groupId>
        <artifactId>bellwether-core</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bellwether</groupId>
        <artifactId>bellwether-redis</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bellwether</groupId>
        <artifactId>bellwether-archive</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bellwether</groupId>
        <artifactId>bellwether-frontend</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bellwether</groupId>
        <artifactId>bellwether-resp</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bellwether</groupId>
        <artifactId>bellwether-http</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bellwether</groupId>
        <artifactId>bellwether-etcd</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bellwether</groupId>
        <artifactId>bellwether-console</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bellwether</groupId>
        <artifactId>bellwether-server</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bellwether</groupId>
        <artifactId>bellwether-embedded</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bellwether</groupId>
        <artifactId>bellwether-simulation</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bellwether</groupId>
        <artifactId>bellwether-cli</artifactId>
        <version>${project.version}</version>
      </dependency>
      <!-- Fixtures and contract tests that the tests of other modules use. -->
      <dependency>
        <groupId>org.bellwether</groupId>
        <artifactId>bellwether-storage</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
        <scope>test</scope>
      </dependency>
      <dependency>
        <groupId>org.bellwether</groupId>
        <artifactId>bellwether-machine</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
        <scope>test</scope>
      </dependency>
      <dependency>
        <groupId>org.bellwether</groupId>
        <artifactId>bellwether-etcd</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
        <scope>test</scope>
      </dependency>
      <dependency>
        <groupId>org.bellwether</groupId>
        <artifactId>bellwether-core</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
        <scope>test</scope>
      </dependency>
      <dependency>
        <groupId>org.bellwether</groupId>
        <artifactId>bellwether-server</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
        <scope>test</scope>
      </dependency>
      <dependency>
        <groupId>org.bellwether</groupId>
        <artifactId>bellwether-frontend</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
        <scope>test</scope>
      </dependency>
      <dependency>
        <groupId>org.bellwether</groupId>
        <artifactId>bellwether-resp</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
        <scope>test</scope>
      </dependency>
      <dependency>
        <groupId>org.bellwether</groupId>
        <artifactId>bellwether-http</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
        <scope>test</scope>
      </dependency>
      <dependency>
        <groupId>org.bellwether</groupId>
        <artifactId>bellwether-cli</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
        <scope>test</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.0</version>
          <configuration>
            <archive>
              <manifestEntries>
                <Automatic-Module-Name>${java.module.name}</Automatic-Module-Name>
              </manifestEntries>
            </archive>
          </configuration>
          <executions>
            <execution>
              <id>fixtures</id>
              <phase>${tests.jar.phase}</phase>
              <goals>
                <goal>test-jar</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.1.4</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.1.4</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-shade-plugin</artifactId>
          <version>3.6.2</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <showWarnings>true</showWarnings>
            <parameters>true</parameters>
            <compilerArgs>
              <arg>-Xlint:all,-processing,-serial,-try</arg>
              <arg>-Werror</arg>
              <!-- If Maven runs on another JDK, each compilation starts a JVM.
                   It runs only for seconds, too short for C2 and a parallel collector to pay off. -->
              <arg>-J-XX:TieredStopAtLevel=1</arg>
              <arg>-J-XX:+UseSerialGC</arg>
            </compilerArgs>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.6.1</version>
          <configuration>
            <!-- The default order depends on the file system. -->
            <runOrder>alphabetical</runOrder>
            <!-- MarkSweepDeadRatio: some tests measure the heap, so a collection must leave no dead objects. -->
            <!-- election.millis: a stalled machine must not depose the leader of nodes in the
                 test's own process. -->
            <argLine>@{argLine} --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -Xshare:auto -Xmx1g -XX:+UseSerialGC -XX:MarkSweepDeadRatio=0 -Dbellwether.password.rounds=1000 -Dbellwether.test.election.millis=15000 -Dbellwether.test.checks=true ${tests.segments} ${tests.compiler} ${tests.leaks}</argLine>
            <environmentVariables>
              <PATH>${tests.path}</PATH>
            </environmentVariables>
            <excludedGroups>${tests.excluded}</excludedGroups>
            <trimStackTrace>false</trimStackTrace>
            <redirectTestOutputToFile>false</redirectTestOutputToFile>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <!-- Maven may run on an older Java; the compiler, the tests and the program use JDK 25 or later. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-toolchains-plugin</artifactId>
        <version>3.3.0</version>
        <executions>
          <execution>
            <!-- Maven prints the ID in the error if it finds no such JDK. -->
            <id>JDK 25 or later is needed and was not found: install one, for example Temurin 25 (https://adoptium.net), beside the other JDKs, or name it in ~/.m2/toolchains.xml</id>
            <goals>
              <goal>select-jdk-toolchain</goal>
            </goals>
            <configuration>
              <version>${jdk.range}</version>
              <useJdk>${javac.useMavenJdk}</useJdk>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Installed and published POMs name the version itself. Later versions need Maven 3.9. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>flatten-maven-plugin</artifactId>
        <version>1.7.3</version>
        <configuration>
          <flattenMode>resolveCiFriendliesOnly</flattenMode>
          <updatePomFile>true</updatePomFile>
          <outputDirectory>${project.build.directory}</outputDirectory>
        </configuration>
        <executions>
          <execution>
            <phase>process-resources</phase>
            <goals>
              <goal>flatten</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <!-- `mvn spotless:apply` formats; the profile `checks` checks the format. -->
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>3.11.0</version>
        <configuration>
          <!-- The index of formatted files ignores changes of the rules. -->
          <upToDateChecking>
            <enabled>false</enabled>
          </upToDateChecking>
          <java>
            <eclipse>
              <file>${maven.multiModuleProjectDirectory}/build/eclipse-format.xml</file>
            </eclipse>
            <!-- Eclipse leaves no space after the commas between patterns. -->
            <replaceRegex>
              <name>comma between patterns</name>
              <searchRegex>(?&lt;=\s_),(?=[A-Z])</searchRegex>
              <replacement xml:space="preserve">, </replacement>
            </replaceRegex>
            <trimTrailingWhitespace/>
            <endWithNewline/>
          </java>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>macos</id>
      <activation>
        <os>
          <family>mac</family>
        </os>
      </activation>
      <properties>
        <rocksdb.platform>osx</rocksdb.platform>
      </properties>
    </profile>

    <!-- The format, Error Prone, NullAway, and the types of the console's scripts. -->
    <profile>
      <id>checks</id>
      <properties>
        <!-- In Maven's JVM, Error Prone does not see the links in Markdown comments. -->
        <javac.useMavenJdk>Never</javac.useMavenJdk>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <compilerArgs combine.children="append">
                  <arg>-XDcompilePolicy=simple</arg>
                  <arg>--should-stop=ifError=FLOW</arg>
                  <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                  <!-- The path is relative to a module: Error Prone would split an absolute one at its blanks.
                       The checks that are off:
                       OperatorPrecedence    we write `a || b && c` without parentheses
                       MissingSummary        a comment that only explains a parameter or the result is enough
                       ArrayRecordComponent  keys, values and messages are byte arrays, which we do not copy -->
                  <arg>-Xplugin:ErrorProne -XepDisableWarningsInGeneratedCode -XepExcludedPaths:.*/target/generated-.*sources/.* -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:JSpecifyMode=true -Xep:RemoveUnusedImports:WARN -Xep:OperatorPrecedence:OFF -Xep:MissingSummary:OFF -Xep:ArrayRecordComponent:OFF @${repository.root}/build/unused-checks.txt</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.api=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.file=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.main=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.model=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.parser=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.processing=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.tree=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.util=ALL-UNNAMED</arg>
                  <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.code=ALL-UNNAMED</arg>
                  <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.comp=ALL-UNNAMED</arg>
                </compilerArgs>
                <annotationProcessorPaths>
                  <path>
                    <groupId>com.google.errorprone</groupId>
                    <artifactId>error_prone_core</artifactId>
                    <version>${errorprone.version}</version>
                  </path>
                  <path>
                    <groupId>com.uber.nullaway</groupId>
                    <artifactId>nullaway</artifactId>
                    <version>${nullaway.version}</version>
                  </path>
                </annotationProcessorPaths>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
        <plugins>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
            <executions>
              <execution>
                <phase>validate</phase>
                <goals>
                  <goal>check</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Publishes the libraries for programs that run a node themselves; docs/java.md has the command. -->
    <profile>
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-source-plugin</artifactId>
            <version>3.3.1</version>
            <executions>
              <execution>
                <goals>
                  <goal>jar-no-fork</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-javadoc-plugin</artifactId>
            <version>3.11.3</version>
            <configuration>
              <doclint>${javadoc.checks}</doclint>
              <quiet>true</quiet>
              <notimestamp>true</notimestamp>
            </configuration>
            <executions>
              <execution>
                <goals>
                  <goal>jar</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <!-- Published POMs have no parent, no build and no test dependencies. -->
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>flatten-maven-plugin</artifactId>
            <configuration>
              <flattenMode>ossrh</flattenMode>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Adds the tests tagged `integration`. -->
    <profile>
      <id>integration</id>
      <properties>
        <tests.excluded>long</tests.excluded>
        <tests.path>${env.PATH}</tests.path>
        <tests.aot>true</tests.aot>
      </properties>
    </profile>
    <!-- Adds all tagged tests. `.ci/run PART` selects one part of the long ones. -->
    <profile>
      <id>long</id>
      <properties>
        <tests.excluded>none</tests.excluded>
        <tests.path>${env.PATH}</tests.path>
        <tests.aot>true</tests.aot>
        <tests.segments/>
        <tests.compiler/>
      </properties>
    </profile>
  </profiles>
</project>
