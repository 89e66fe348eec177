<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.bellwether</groupId>
    <artifactId>bellwether-parent</artifactId>
    <version>${revision}</version>
  </parent>
  <artifactId>bellwether-storage-rocksdb</artifactId>
  <name>Bellwether · storage on RocksDB</name>
  <description>Tables that are larger than memory and are there again at once after a restart.</description>
  <properties>
    <maven.deploy.skip>false</maven.deploy.skip>
    <tests.forks>2</tests.forks>
    <java.module.name>org.bellwether.storage.rocksdb</java.module.name>
  </properties>
  <dependencies>
    <dependency>
      <groupId>org.bellwether</groupId>
      <artifactId>bellwether-api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.bellwether</groupId>
      <artifactId>bellwether-core</artifactId>
    </dependency>
    <dependency>
      <groupId>org.rocksdb</groupId>
      <artifactId>rocksdbjni</artifactId>
      <classifier>linux64</classifier>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
  </dependencies>
  <profiles>
    <!-- Where tests are not even compiled, as in ./bell, there is no jar of core's tests, and none is needed. -->
    <profile>
      <id>tests</id>
      <activation>
        <property>
          <name>!maven.test.skip</name>
        </property>
      </activation>
      <dependencies>
        <!-- The storage contract's tests. -->
        <dependency>
          <groupId>org.bellwether</groupId>
          <artifactId>bellwether-core</artifactId>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
