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

  <artifactId>incumbent-lab</artifactId>

  <name>Incumbent laboratory</name>
  <description>Commands that verify Incumbent's guarantees: demo, bench, faults and simulate</description>

  <properties>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <module.name>dev.incumbent.lab</module.name>
    <!-- Its tests start real nodes and processes, for minutes: on one JDK. -->
    <newest.jvm.skip>true</newest.jvm.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.incumbent</groupId>
      <artifactId>incumbent-cli</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.incumbent</groupId>
      <artifactId>incumbent-shards</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.incumbent</groupId>
      <artifactId>incumbent-locks</artifactId>
    </dependency>
    <dependency>
      <groupId>org.postgresql</groupId>
      <artifactId>postgresql</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.incumbent</groupId>
      <artifactId>incumbent-history</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.incumbent</groupId>
      <artifactId>incumbent-hosts</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.incumbent</groupId>
      <artifactId>incumbent-simulation</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.incumbent</groupId>
      <artifactId>incumbent-harness</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.incumbent</groupId>
      <artifactId>incumbent-faults</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.incumbent</groupId>
      <artifactId>incumbent-servers</artifactId>
    </dependency>
    <dependency>
      <groupId>com.zaxxer</groupId>
      <artifactId>HikariCP</artifactId>
      <version>${hikari.version}</version>
    </dependency>
    <dependency>
      <groupId>dev.incumbent</groupId>
      <artifactId>incumbent-cli</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.incumbent</groupId>
      <artifactId>incumbent-test-support</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.microsoft.playwright</groupId>
      <artifactId>playwright</artifactId>
      <version>${playwright.version}</version>
      <scope>test</scope>
      <exclusions>
        <!-- About 200 MB of Node.js binaries. The browser suite uses the installed one. -->
        <exclusion>
          <groupId>com.microsoft.playwright</groupId>
          <artifactId>driver-bundle</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.mariadb.jdbc</groupId>
      <artifactId>mariadb-java-client</artifactId>
      <version>${mariadb.driver.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.mysql</groupId>
      <artifactId>mysql-connector-j</artifactId>
      <version>${mysql.driver.version}</version>
      <scope>test</scope>
      <exclusions>
        <!-- For MySQL's X protocol only. -->
        <exclusion>
          <groupId>com.google.protobuf</groupId>
          <artifactId>protobuf-java</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- Beside incumbent.jar, which looks for it there, and has all else that it needs. -->
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <id>laboratory-jar</id>
            <phase>package</phase>
            <goals>
              <goal>shade</goal>
            </goals>
            <configuration>
              <skip>${fast}</skip>
              <outputFile>${project.build.directory}/incumbent-lab.jar</outputFile>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <artifactSet>
                <includes>
                  <include>dev.incumbent:incumbent</include>
                  <include>dev.incumbent:incumbent-shards</include>
                  <include>dev.incumbent:incumbent-locks</include>
                  <include>dev.incumbent:incumbent-history</include>
                  <include>dev.incumbent:incumbent-simulation</include>
                  <include>dev.incumbent:incumbent-harness</include>
                  <include>dev.incumbent:incumbent-faults</include>
                  <include>dev.incumbent:incumbent-servers</include>
                  <include>dev.incumbent:incumbent-hosts</include>
                </includes>
              </artifactSet>
              <filters>
                <filter>
                  <artifact>*:*</artifact>
                  <excludes>
                    <exclude>META-INF/MANIFEST.MF</exclude>
                    <exclude>META-INF/maven/**</exclude>
                    <exclude>module-info.class</exclude>
                  </excludes>
                </filter>
                <filter>
                  <!-- The classes that incumbent.jar leaves out. -->
                  <artifact>dev.incumbent:incumbent-hosts</artifact>
                  <includes>
                    <include>dev/incumbent/hosts/Port*</include>
                  </includes>
                </filter>
                <filter>
                  <!-- One licence for all: the laboratory's own. -->
                  <artifact>dev.incumbent:incumbent-????*</artifact>
                  <excludes>
                    <exclude>META-INF/LICENSE</exclude>
                  </excludes>
                </filter>
                <filter>
                  <artifact>dev.incumbent:incumbent</artifact>
                  <excludes>
                    <exclude>META-INF/LICENSE</exclude>
                  </excludes>
                </filter>
              </filters>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- picocli's processor checks the commands' annotations. -->
    <profile>
      <id>lint</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <annotationProcessorPaths combine.children="append">
                <path>
                  <groupId>info.picocli</groupId>
                  <artifactId>picocli-codegen</artifactId>
                  <version>${picocli.version}</version>
                </path>
              </annotationProcessorPaths>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
