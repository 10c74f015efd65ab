<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- Builds all seeded projects in one go; it is nobody's parent. -->
  <groupId>dev.incumbent</groupId>
  <artifactId>seeds</artifactId>
  <version>0.14.0</version>
  <packaging>pom</packaging>

  <modules>
    @modules@
  </modules>
</project>
