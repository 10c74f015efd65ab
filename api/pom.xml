<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.incumbent</groupId>
    <artifactId>incumbent-parent</artifactId>
    <version>0.14.0</version>
    <relativePath>../pom.xml</relativePath>
  </parent>

  <artifactId>incumbent-api</artifactId>

  <name>Incumbent API</name>
  <description>Public API and SPI of Incumbent: elections, leases, fencing tokens and adapter interfaces; depends only on java.base</description>

  <properties>
    <module.name>dev.incumbent.api</module.name>
  </properties>
</project>
