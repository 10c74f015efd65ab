<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.incumbent</groupId>
    <artifactId>incumbent-parent</artifactId>
    <version>0.13.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>incumbent-quarkus</artifactId>

  <name>Incumbent for Quarkus</name>
  <description>Fenced leaders, jobs and locks for Quarkus applications</description>

  <properties>
    <module.name>dev.incumbent.quarkus</module.name>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.incumbent</groupId>
      <artifactId>incumbent-jobs</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.incumbent</groupId>
      <artifactId>incumbent-locks</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.incumbent</groupId>
      <artifactId>incumbent-micrometer</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.incumbent</groupId>
      <artifactId>incumbent-hibernate</artifactId>
    </dependency>
    <dependency>
      <groupId>com.cronutils</groupId>
      <artifactId>cron-utils</artifactId>
      <version>${cron-utils.version}</version>
    </dependency>
    <!-- Only APIs, which Quarkus brings. ArC brings those of Jakarta. The tests are in the suite `frameworks`. -->
    <dependency>
      <groupId>io.quarkus.arc</groupId>
      <artifactId>arc</artifactId>
      <version>${quarkus-arc.version}</version>
      <scope>provided</scope>
      <exclusions>
        <exclusion>
          <groupId>io.smallrye.reactive</groupId>
          <artifactId>*</artifactId>
        </exclusion>
        <exclusion>
          <groupId>org.jboss.logging</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.quarkus</groupId>
      <artifactId>quarkus-scheduler-api</artifactId>
      <version>${quarkus-scheduler.version}</version>
      <scope>provided</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>jakarta.persistence</groupId>
      <artifactId>jakarta.persistence-api</artifactId>
      <version>${jakarta-persistence.version}</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>io.agroal</groupId>
      <artifactId>agroal-api</artifactId>
      <version>${agroal-2.version}</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-core</artifactId>
      <version>${micrometer.version}</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.eclipse.microprofile.config</groupId>
      <artifactId>microprofile-config-api</artifactId>
      <version>${microprofile-config.version}</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.eclipse.microprofile.context-propagation</groupId>
      <artifactId>microprofile-context-propagation-api</artifactId>
      <version>${microprofile-context.version}</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.eclipse.microprofile.health</groupId>
      <artifactId>microprofile-health-api</artifactId>
      <version>${microprofile-health.version}</version>
      <scope>provided</scope>
    </dependency>
  </dependencies>
</project>
