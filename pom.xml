<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>dev.incumbent</groupId>
  <artifactId>incumbent-parent</artifactId>
  <version>0.1.0-SNAPSHOT</version>
  <packaging>pom</packaging>

  <name>Incumbent</name>
  <description>Leader election for the JVM with fencing</description>
  <inceptionYear>2026</inceptionYear>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
      <distribution>repo</distribution>
    </license>
  </licenses>

  <modules>
    <module>api</module>
    <module>core</module>
    <module>testing/fence-kit</module>
    <module>testing/coordinator-kit</module>
    <module>client</module>
    <module>cluster</module>
    <module>coordinators/jdbc</module>
    <module>coordinators/etcd</module>
    <module>coordinators/zookeeper</module>
    <module>coordinators/kubernetes</module>
    <module>coordinators/consul</module>
    <module>fences/jdbc</module>
    <module>fences/actions</module>
    <module>recipes/incumbent</module>
    <module>recipes/test</module>
    <module>recipes/micrometer</module>
    <module>spring/common</module>
    <module>spring/boot3</module>
    <module>spring/boot4</module>
    <module>spring/starter</module>
    <module>recipes/bom</module>
    <module>testing/liars</module>
    <module>testing/history</module>
    <module>testing/model</module>
    <module>lab/simulation</module>
    <module>apps/hosts</module>
    <module>lab/harness</module>
    <module>lab/faults</module>
    <module>apps/cli</module>
    <module>lab/app</module>
    <module>testing/breaks</module>
    <module>testing/coordinators</module>
    <module>lab/peers</module>
    <module>examples</module>
    <module>examples/spring-job</module>
    <module>rules</module>
  </modules>

  <properties>
    <maven.compiler.release>17</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.reporting.outputEncoding>UTF-8</project.reporting.outputEncoding>
    <!-- Every archive entry carries this time, so that one source gives one jar. -->
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>

    <!-- The format gate runs here; the profiles `jar` and `fix` move it out of the way. -->
    <format.check.phase>process-sources</format.check.phase>
    <lint.sources>-Xplugin:ErrorProne -XepExcludedPaths:.*/generated-sources/.* -XepOpt:NullAway:OnlyNullMarked=true -Xep:NullAway:ERROR</lint.sources>
    <lint.tests>-Xplugin:ErrorProne -XepExcludedPaths:.*/generated-test-sources/.* -XepDisableAllWarnings</lint.tests>
    <!-- Automatic-Module-Name; each module overrides it. -->
    <module.name>${project.artifactId}</module.name>
    <!-- Flags that JDK 17 accepts and that spare JDK 25 its warnings; and no assertions of H2's own, one of which fails
         where a server stops while its clients write. -->
    <test.jvm.options>-da:org.h2... -XX:+IgnoreUnrecognizedVMOptions --sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED</test.jvm.options>
    <!-- A module that is no dependency of an application's sets these to true: nobody finds it among what is
         installed. -->
    <maven.install.skip>false</maven.install.skip>
    <maven.deploy.skip>false</maven.deploy.skip>
    <!-- A module whose tests gain nothing on a second JDK sets this to true. -->
    <newest.jvm.skip>false</newest.jvm.skip>
    <!-- The same for some of a module's test classes. -->
    <newest.jvm.left.out>none</newest.jvm.left.out>
    <!-- Tests are over before the optimizing compiler has paid off: without it they take half the processor time. On
         the second JDK they have it. The sizes spare them full collections, which stop every node and client of a
         test at once: on a busy machine for longer than an election timeout. -->
    <test.jvm.quick>-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:MetaspaceSize=256m -Xms1g -Xmn128m</test.jvm.quick>
    <!-- How many test classes run side by side in a module's JVM: more where tests wait, not compute. -->
    <tests.at.once>2</tests.at.once>
    <!-- Ends a test that hangs, unless it has a timeout of its own. -->
    <tests.timeout>5m</tests.timeout>
    <!-- Tags: what is long by nature waits for the option all of ./verify, whole benchmarks for its option bench. -->
    <tests.only />
    <tests.left.out>long,bench</tests.left.out>
    <!-- For modules whose tests only compute, and wait for no clock: ./verify, which lists them, runs their long tests
         beside the real faults, on the processor time that those leave. -->
    <tests.that.compute.later>false</tests.that.compute.later>
    <!-- A module whose tests others use, such as its servers' starters, sets this to package. -->
    <tests.jar.phase>none</tests.jar.phase>

    <!-- Dependencies -->
    <alloy.version>6.2.0</alloy.version>
    <archunit.version>1.5.0</archunit.version>
    <assertj.version>3.27.7</assertj.version>
    <clients.grpc.version>1.82.0</clients.grpc.version>
    <clients.netty.version>4.2.15.Final</clients.netty.version>
    <checker-qual.version>3.55.1</checker-qual.version>
    <curator.version>5.9.0</curator.version>
    <fabric8.version>7.8.0</fabric8.version>
    <gson.version>2.14.0</gson.version>
    <h2.version>2.5.252</h2.version>
    <!-- Used by lab/simulation/coverage.sh only. -->
    <jacoco.version>0.8.13</jacoco.version>
    <jetcd.version>0.8.7</jetcd.version>
    <jmh.version>1.37</jmh.version>
    <jspecify.version>1.0.0</jspecify.version>
    <junit.version>5.14.4</junit.version>
    <lincheck.version>3.7</lincheck.version>
    <mariadb.driver.version>4.0.0</mariadb.driver.version>
    <micrometer.version>1.15.12</micrometer.version>
    <picocli.version>4.7.7</picocli.version>
    <postgresql.version>42.7.14</postgresql.version>
    <ratis.version>3.3.0</ratis.version>
    <slf4j.version>2.0.17</slf4j.version>
    <sqlite-jdbc.version>3.54.1.0</sqlite-jdbc.version>
    <!-- The starter's tests run under both. -->
    <spring-boot-3.version>3.5.16</spring-boot-3.version>
    <spring-boot-4.version>4.1.3</spring-boot-4.version>
    <snakeyaml-engine.version>3.0.1</snakeyaml-engine.version>
    <zookeeper.version>3.9.5</zookeeper.version>
    <zookeeper.metrics.version>4.1.12.1</zookeeper.metrics.version>
    <zookeeper.snappy.version>1.1.10.5</zookeeper.snappy.version>

    <!-- Gates -->
    <error-prone.version>2.42.0</error-prone.version>
    <google-java-format.version>1.28.0</google-java-format.version>
    <nullaway.version>0.14.3</nullaway.version>

    <!-- Plugins -->
    <maven-antrun-plugin.version>3.1.0</maven-antrun-plugin.version>
    <maven-assembly-plugin.version>3.7.1</maven-assembly-plugin.version>
    <maven-clean-plugin.version>3.5.0</maven-clean-plugin.version>
    <maven-compiler-plugin.version>3.14.0</maven-compiler-plugin.version>
    <maven-dependency-plugin.version>3.8.1</maven-dependency-plugin.version>
    <maven-deploy-plugin.version>3.1.4</maven-deploy-plugin.version>
    <maven-install-plugin.version>3.1.4</maven-install-plugin.version>
    <maven-javadoc-plugin.version>3.11.2</maven-javadoc-plugin.version>
    <maven-jar-plugin.version>3.4.2</maven-jar-plugin.version>
    <maven-resources-plugin.version>3.3.1</maven-resources-plugin.version>
    <maven-shade-plugin.version>3.6.1</maven-shade-plugin.version>
    <maven-source-plugin.version>3.3.1</maven-source-plugin.version>
    <maven-surefire-plugin.version>3.5.4</maven-surefire-plugin.version>
    <pitest-maven.version>1.20.4</pitest-maven.version>
    <pitest-junit5-plugin.version>1.2.3</pitest-junit5-plugin.version>
    <spotless-maven-plugin.version>3.1.0</spotless-maven-plugin.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>dev.incumbent</groupId>
        <artifactId>incumbent</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.incumbent</groupId>
        <artifactId>incumbent-test</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.incumbent</groupId>
        <artifactId>incumbent-api</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.incumbent</groupId>
        <artifactId>incumbent-core</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.incumbent</groupId>
        <artifactId>incumbent-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.incumbent</groupId>
        <artifactId>incumbent-cluster</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.incumbent</groupId>
        <artifactId>incumbent-simulation</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.incumbent</groupId>
        <artifactId>incumbent-harness</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.incumbent</groupId>
        <artifactId>incumbent-faults</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.incumbent</groupId>
        <artifactId>incumbent-hosts</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.incumbent</groupId>
        <artifactId>incumbent-lab</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.incumbent</groupId>
        <artifactId>incumbent-coordinator-jdbc</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.incumbent</groupId>
        <artifactId>incumbent-coordinator-etcd</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.incumbent</groupId>
        <artifactId>incumbent-coordinator-zookeeper</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.incumbent</groupId>
        <artifactId>incumbent-coordinator-kubernetes</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.incumbent</groupId>
        <artifactId>incumbent-coordinator-consul</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.incumbent</groupId>
        <artifactId>incumbent-fence-jdbc</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.incumbent</groupId>
        <artifactId>incumbent-fencing-actions</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.incumbent</groupId>
        <artifactId>incumbent-fence-kit</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.incumbent</groupId>
        <artifactId>incumbent-coordinator-kit</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.incumbent</groupId>
        <artifactId>incumbent-history</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.incumbent</groupId>
        <artifactId>incumbent-cli</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.incumbent</groupId>
        <artifactId>incumbent-breaks</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.incumbent</groupId>
        <artifactId>incumbent-peers</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.incumbent</groupId>
        <artifactId>incumbent-examples</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.incumbent</groupId>
        <artifactId>incumbent-micrometer</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.incumbent</groupId>
        <artifactId>incumbent-spring</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.incumbent</groupId>
        <artifactId>incumbent-spring-boot3</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.incumbent</groupId>
        <artifactId>incumbent-spring-boot4</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.incumbent</groupId>
        <artifactId>incumbent-spring-boot-starter</artifactId>
        <version>${project.version}</version>
      </dependency>

      <dependency>
        <groupId>org.jspecify</groupId>
        <artifactId>jspecify</artifactId>
        <version>${jspecify.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.ratis</groupId>
        <artifactId>ratis-server</artifactId>
        <version>${ratis.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-jdk14</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-nop</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.code.gson</groupId>
        <artifactId>gson</artifactId>
        <version>${gson.version}</version>
      </dependency>
      <dependency>
        <groupId>org.snakeyaml</groupId>
        <artifactId>snakeyaml-engine</artifactId>
        <version>${snakeyaml-engine.version}</version>
      </dependency>
      <dependency>
        <groupId>com.h2database</groupId>
        <artifactId>h2</artifactId>
        <version>${h2.version}</version>
      </dependency>
      <dependency>
        <groupId>org.postgresql</groupId>
        <artifactId>postgresql</artifactId>
        <version>${postgresql.version}</version>
      </dependency>
      <!-- Only for compiling against PostgreSQL's driver, whose classes bear its annotations. -->
      <dependency>
        <groupId>org.checkerframework</groupId>
        <artifactId>checker-qual</artifactId>
        <version>${checker-qual.version}</version>
      </dependency>
      <dependency>
        <groupId>org.xerial</groupId>
        <artifactId>sqlite-jdbc</artifactId>
        <version>${sqlite-jdbc.version}</version>
      </dependency>

      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.assertj</groupId>
        <artifactId>assertj-core</artifactId>
        <version>${assertj.version}</version>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit</artifactId>
        <version>${archunit.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jetbrains.lincheck</groupId>
        <artifactId>lincheck</artifactId>
        <version>${lincheck.version}</version>
      </dependency>
      <!-- GPL with the Class Path Exception: for tests only, and in no jar. -->
      <dependency>
        <groupId>org.openjdk.jmh</groupId>
        <artifactId>jmh-core</artifactId>
        <version>${jmh.version}</version>
        <scope>test</scope>
      </dependency>
      <dependency>
        <groupId>org.alloytools</groupId>
        <artifactId>org.alloytools.alloy.core</artifactId>
        <version>${alloy.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
      </resource>
      <resource>
        <directory>${maven.multiModuleProjectDirectory}</directory>
        <includes>
          <include>LICENSE</include>
        </includes>
        <targetPath>META-INF</targetPath>
      </resource>
    </resources>
    <pluginManagement>
      <plugins>
        <plugin>
          <artifactId>maven-clean-plugin</artifactId>
          <version>${maven-clean-plugin.version}</version>
        </plugin>
        <plugin>
          <artifactId>maven-resources-plugin</artifactId>
          <version>${maven-resources-plugin.version}</version>
        </plugin>
        <plugin>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>${maven-compiler-plugin.version}</version>
          <configuration>
            <showWarnings>true</showWarnings>
            <compilerArgs>
              <arg>-Werror</arg>
              <arg>-XDcompilePolicy=simple</arg>
              <arg>--should-stop=ifError=FLOW</arg>
              <!-- A list, not `all`: `this-escape` fails on newer JDKs what is clean on 17. -->
              <arg>-Xlint:auxiliaryclass,cast,deprecation,dep-ann,divzero,empty,fallthrough,finally,options,overrides,path,rawtypes,removal,serial,static,synchronization,text-blocks,try,unchecked,varargs,preview</arg>
            </compilerArgs>
            <annotationProcessorPaths>
              <path>
                <groupId>com.google.errorprone</groupId>
                <artifactId>error_prone_core</artifactId>
                <version>${error-prone.version}</version>
              </path>
              <path>
                <groupId>com.uber.nullaway</groupId>
                <artifactId>nullaway</artifactId>
                <version>${nullaway.version}</version>
              </path>
            </annotationProcessorPaths>
          </configuration>
          <executions>
            <execution>
              <id>default-compile</id>
              <configuration>
                <compilerArgs combine.children="append">
                  <arg>${lint.sources}</arg>
                </compilerArgs>
              </configuration>
            </execution>
            <!-- In tests only the checks for sure faults, such as an assertion that asserts nothing: all of them take
                 longer than the compiler itself. -->
            <execution>
              <id>default-testCompile</id>
              <configuration>
                <compilerArgs combine.children="append">
                  <arg>${lint.tests}</arg>
                </compilerArgs>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>${maven-surefire-plugin.version}</version>
          <configuration>
            <argLine>${test.jvm.options} ${test.jvm.quick}</argLine>
            <trimStackTrace>false</trimStackTrace>
            <groups>${tests.only}</groups>
            <excludedGroups>${tests.left.out}</excludedGroups>
            <systemPropertyVariables>
              <!-- Else an H2 server asks for the machine's own name, which not every machine can resolve. -->
              <h2.bindAddress>127.0.0.1</h2.bindAddress>
            </systemPropertyVariables>
            <properties>
              <configurationParameters>
                junit.jupiter.execution.timeout.testable.method.default = ${tests.timeout}
                junit.jupiter.testclass.order.default = org.junit.jupiter.api.ClassOrderer$OrderAnnotation
                junit.jupiter.execution.parallel.enabled = true
                junit.jupiter.execution.parallel.mode.default = same_thread
                junit.jupiter.execution.parallel.mode.classes.default = concurrent
                junit.jupiter.execution.parallel.config.strategy = fixed
                junit.jupiter.execution.parallel.config.fixed.parallelism = ${tests.at.once}
                junit.jupiter.execution.parallel.config.fixed.max-pool-size = ${tests.at.once}
              </configurationParameters>
            </properties>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-jar-plugin</artifactId>
          <version>${maven-jar-plugin.version}</version>
          <configuration>
            <archive>
              <manifest>
                <addDefaultImplementationEntries>true</addDefaultImplementationEntries>
              </manifest>
              <manifestEntries>
                <Automatic-Module-Name>${module.name}</Automatic-Module-Name>
              </manifestEntries>
            </archive>
          </configuration>
          <executions>
            <execution>
              <id>tests</id>
              <phase>${tests.jar.phase}</phase>
              <goals>
                <goal>test-jar</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <artifactId>maven-shade-plugin</artifactId>
          <version>${maven-shade-plugin.version}</version>
        </plugin>
        <plugin>
          <artifactId>maven-install-plugin</artifactId>
          <version>${maven-install-plugin.version}</version>
        </plugin>
        <plugin>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>${maven-deploy-plugin.version}</version>
        </plugin>
        <plugin>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>${maven-dependency-plugin.version}</version>
        </plugin>
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>${spotless-maven-plugin.version}</version>
          <configuration>
            <java>
              <includes>
                <include>src/main/java/**/*.java</include>
                <include>src/test/java/**/*.java</include>
              </includes>
              <googleJavaFormat>
                <version>${google-java-format.version}</version>
              </googleJavaFormat>
            </java>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>check-format</id>
            <phase>${format.check.phase}</phase>
            <goals>
              <goal>check</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- mvn -Pfix process-sources: formats in place instead of complaining. -->
    <profile>
      <id>fix</id>
      <properties>
        <format.check.phase>none</format.check.phase>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>apply-format</id>
                <phase>process-sources</phase>
                <goals>
                  <goal>apply</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- mvn -Pjar package: the launcher's build. It compiles as strictly as any other and leaves
         formatting and tests to ./verify. -->
    <profile>
      <id>jar</id>
      <properties>
        <format.check.phase>none</format.check.phase>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-resources-plugin</artifactId>
            <executions>
              <execution>
                <id>default-testResources</id>
                <phase>none</phase>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <executions>
              <execution>
                <id>default-testCompile</id>
                <phase>none</phase>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions>
              <execution>
                <id>default-test</id>
                <phase>none</phase>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- mvn -Pjar,release install: what is installed comes with its sources and its Javadoc. The profile of the
         same name in apps/cli builds the distribution. -->
    <profile>
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-source-plugin</artifactId>
            <version>${maven-source-plugin.version}</version>
            <configuration>
              <skipSource>${maven.install.skip}</skipSource>
            </configuration>
            <executions>
              <execution>
                <id>sources</id>
                <goals>
                  <goal>jar-no-fork</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-javadoc-plugin</artifactId>
            <version>${maven-javadoc-plugin.version}</version>
            <configuration>
              <skip>${maven.install.skip}</skip>
              <!-- Comments explain what is not plain from a signature: a missing @param is no fault. -->
              <doclint>all,-missing</doclint>
              <failOnWarnings>false</failOnWarnings>
              <quiet>true</quiet>
              <notimestamp>true</notimestamp>
              <!-- Uses the class path. As a module, a package that holds only a package-info.java is an error. -->
              <legacyMode>true</legacyMode>
              <!-- Links between modules would start a Maven for each one that has no Javadoc. -->
              <detectOfflineLinks>false</detectOfflineLinks>
              <additionalJOptions>
                <additionalJOption>-J-XX:TieredStopAtLevel=1</additionalJOption>
                <additionalJOption>-J-XX:+UseSerialGC</additionalJOption>
              </additionalJOptions>
            </configuration>
            <executions>
              <execution>
                <id>javadoc</id>
                <goals>
                  <goal>jar</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- mvn -Pmutation -pl core test-compile pitest:mutationCoverage -DtargetClasses='dev.incumbent.lease.*'
         -DtargetTests=…: which changes of the code no test notices. On demand; see target/pit-reports. -->
    <profile>
      <id>mutation</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.pitest</groupId>
            <artifactId>pitest-maven</artifactId>
            <version>${pitest-maven.version}</version>
            <configuration>
              <threads>1</threads>
              <timestampedReports>false</timestampedReports>
              <outputFormats>
                <format>XML</format>
                <format>HTML</format>
              </outputFormats>
            </configuration>
            <dependencies>
              <dependency>
                <groupId>org.pitest</groupId>
                <artifactId>pitest-junit5-plugin</artifactId>
                <version>${pitest-junit5-plugin.version}</version>
              </dependency>
            </dependencies>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- mvn verify -Dnewest.jvm=/path/to/jdk/bin/java: runs the tests a second time, on that JDK. -->
    <profile>
      <id>newest-jvm</id>
      <activation>
        <property>
          <name>newest.jvm</name>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions>
              <execution>
                <id>test-on-newest-jvm</id>
                <goals>
                  <goal>test</goal>
                </goals>
                <configuration>
                  <jvm>${newest.jvm}</jvm>
                  <argLine>${test.jvm.options}</argLine>
                  <skip>${newest.jvm.skip}</skip>
                  <groups combine.self="override" />
                  <excludedGroups>long</excludedGroups>
                  <excludes>
                    <exclude>${newest.jvm.left.out}</exclude>
                  </excludes>
                  <reportsDirectory>${project.build.directory}/surefire-reports-newest-jvm</reportsDirectory>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
