<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.bellwether</groupId>
    <artifactId>bellwether-parent</artifactId>
    <version>${revision}</version>
  </parent>
  <artifactId>bellwether-client</artifactId>
  <name>Bellwether · client</name>
  <description>Connects a Java application to a cluster. It needs only the JDK.</description>
  <properties>
    <maven.deploy.skip>false</maven.deploy.skip>
    <java.module.name>org.bellwether.client</java.module.name>
    <javadoc.checks>all,-missing</javadoc.checks>
  </properties>
  <dependencies>
    <dependency>
      <groupId>org.bellwether</groupId>
      <artifactId>bellwether-api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.bellwether</groupId>
      <artifactId>bellwether-fields</artifactId>
    </dependency>
  </dependencies>
</project>
