<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.bellwether</groupId>
    <artifactId>bellwether-parent</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>bellwether-redis</artifactId>
  <name>Bellwether · redis</name>
  <description>One definition for each command of Redis on keys: its arguments, its rights and its handler.</description>
  <properties>
    <repository.root>../..</repository.root>
    <maven.deploy.skip>false</maven.deploy.skip>
    <java.module.name>org.bellwether.redis</java.module.name>
  </properties>
  <dependencies>
    <dependency>
      <groupId>org.bellwether</groupId>
      <artifactId>bellwether-api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.bellwether</groupId>
      <artifactId>bellwether-machine</artifactId>
    </dependency>
    <dependency>
      <groupId>com.dynatrace.hash4j</groupId>
      <artifactId>hash4j</artifactId>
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
          <artifactId>bellwether-core</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>org.bellwether</groupId>
          <artifactId>bellwether-storage</artifactId>
          <type>test-jar</type>
        </dependency>
        <dependency>
          <groupId>org.bellwether</groupId>
          <artifactId>bellwether-machine</artifactId>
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
