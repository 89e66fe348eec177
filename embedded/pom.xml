<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.bellwether</groupId>
    <artifactId>bellwether-parent</artifactId>
    <version>${revision}</version>
  </parent>
  <artifactId>bellwether-embedded</artifactId>
  <name>Bellwether · embedded</name>
  <description>Runs a node of the replicated store inside another program.</description>
  <properties>
    <maven.deploy.skip>false</maven.deploy.skip>
    <java.module.name>org.bellwether.embedded</java.module.name>
    <javadoc.checks>all,-missing</javadoc.checks>
  </properties>
  <dependencies>
    <dependency>
      <groupId>org.bellwether</groupId>
      <artifactId>bellwether-api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.bellwether</groupId>
      <artifactId>bellwether-server</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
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
      </dependencies>
    </profile>
  </profiles>
</project>
