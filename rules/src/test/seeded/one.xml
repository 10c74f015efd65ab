<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- The pom of each seeded project, once it lies in rules/target/seeded/NAME. -->
  <parent>
    <groupId>dev.incumbent</groupId>
    <artifactId>incumbent-parent</artifactId>
    <version>0.14.0</version>
    <relativePath>../../../../pom.xml</relativePath>
  </parent>

  <artifactId>seeded-@seed@</artifactId>

  <properties>
    <module.name>seeded</module.name>
  </properties>
</project>
