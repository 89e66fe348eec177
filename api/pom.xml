<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.bellwether</groupId>
    <artifactId>bellwether-parent</artifactId>
    <version>${revision}</version>
  </parent>
  <artifactId>bellwether-api</artifactId>
  <name>Bellwether · api</name>
  <description>Commands, reads, outcomes, limits: the one interface of embedder, front ends, client and CLI.</description>
  <properties>
    <maven.deploy.skip>false</maven.deploy.skip>
    <java.module.name>org.bellwether.api</java.module.name>
    <javadoc.checks>all,-missing</javadoc.checks>
  </properties>
</project>
