<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.incumbent</groupId>
    <artifactId>incumbent-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../pom.xml</relativePath>
  </parent>

  <artifactId>incumbent-examples</artifactId>

  <name>Incumbent examples</name>
  <description>Short runnable programs; a test runs each and checks what it prints</description>

  <properties>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <module.name>dev.incumbent.examples</module.name>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.incumbent</groupId>
      <artifactId>incumbent</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.incumbent</groupId>
      <artifactId>incumbent-shards</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.incumbent</groupId>
      <artifactId>incumbent-core</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.incumbent</groupId>
      <artifactId>incumbent-client</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.incumbent</groupId>
      <artifactId>incumbent-cluster</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.incumbent</groupId>
      <artifactId>incumbent-fence-jdbc</artifactId>
    </dependency>
    <dependency>
      <groupId>com.h2database</groupId>
      <artifactId>h2</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-jdk14</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>dev.incumbent</groupId>
      <artifactId>incumbent-test-support</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
