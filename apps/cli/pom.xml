<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.incumbent</groupId>
    <artifactId>incumbent-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>incumbent-cli</artifactId>

  <name>Incumbent command line</name>
  <description>The incumbent command-line tool, packaged as a runnable jar</description>

  <properties>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <module.name>dev.incumbent.cli</module.name>
    <!-- Its tests start real nodes and processes, for minutes: on one JDK. Those of core run on both. -->
    <newest.jvm.skip>true</newest.jvm.skip>
    <!-- Its tests' way to run commands serves those of the laboratory, too. -->
    <tests.jar.phase>package</tests.jar.phase>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- One Netty for the clients of etcd and ZooKeeper: that of etcd's, which the other one works with as well. -->
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${clients.netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.grpc</groupId>
        <artifactId>grpc-stub</artifactId>
        <version>${clients.grpc.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>dev.incumbent</groupId>
      <artifactId>incumbent-core</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.incumbent</groupId>
      <artifactId>incumbent-cluster</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.incumbent</groupId>
      <artifactId>incumbent-coordinator-jdbc</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>dev.incumbent</groupId>
      <artifactId>incumbent-coordinator-etcd</artifactId>
      <scope>runtime</scope>
      <exclusions>
        <!-- For compilers only, and under the CDDL. -->
        <exclusion>
          <groupId>javax.annotation</groupId>
          <artifactId>javax.annotation-api</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>dev.incumbent</groupId>
      <artifactId>incumbent-coordinator-zookeeper</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>dev.incumbent</groupId>
      <artifactId>incumbent-coordinator-consul</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>dev.incumbent</groupId>
      <artifactId>incumbent-coordinator-kubernetes</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>dev.incumbent</groupId>
      <artifactId>incumbent-fence-jdbc</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.incumbent</groupId>
      <artifactId>incumbent-fence-files</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.incumbent</groupId>
      <artifactId>incumbent-jobs</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.incumbent</groupId>
      <artifactId>incumbent-hosts</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.incumbent</groupId>
      <artifactId>incumbent-gameday</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.code.gson</groupId>
      <artifactId>gson</artifactId>
    </dependency>
    <dependency>
      <groupId>org.snakeyaml</groupId>
      <artifactId>snakeyaml-engine</artifactId>
    </dependency>
    <dependency>
      <groupId>com.h2database</groupId>
      <artifactId>h2</artifactId>
    </dependency>
    <dependency>
      <groupId>org.postgresql</groupId>
      <artifactId>postgresql</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.xerial</groupId>
      <artifactId>sqlite-jdbc</artifactId>
      <scope>runtime</scope>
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
      <!-- The driver of MariaDB and MySQL is under the LGPL: a jar of its own, which its users can replace. -->
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>driver-beside</id>
            <phase>package</phase>
            <goals>
              <goal>copy</goal>
            </goals>
            <configuration>
              <artifactItems>
                <artifactItem>
                  <groupId>org.mariadb.jdbc</groupId>
                  <artifactId>mariadb-java-client</artifactId>
                  <version>${mariadb.driver.version}</version>
                </artifactItem>
              </artifactItems>
              <stripVersion>true</stripVersion>
              <outputDirectory>${project.build.directory}</outputDirectory>
            </configuration>
          </execution>
          <!-- The distribution has this list, and ShippedJarTest compares it with src/dist/licenses/README.md. -->
          <execution>
            <id>bundled-libraries</id>
            <phase>package</phase>
            <goals>
              <goal>list</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <excludeGroupIds>dev.incumbent</excludeGroupIds>
              <sort>true</sort>
              <outputFile>${project.build.directory}/bundled.txt</outputFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <id>runnable-jar</id>
            <phase>package</phase>
            <goals>
              <goal>shade</goal>
            </goals>
            <configuration>
              <!-- A file of its own: the module's plain jar stays what other modules depend on. -->
              <outputFile>${project.build.directory}/incumbent.jar</outputFile>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <transformers>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer" />
                <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer">
                  <mainClass>dev.incumbent.cli.Main</mainClass>
                  <manifestEntries>
                    <Implementation-Title>Incumbent</Implementation-Title>
                    <Implementation-Version>${project.version}</Implementation-Version>
                    <Automatic-Module-Name>${module.name}</Automatic-Module-Name>
                    <Multi-Release>true</Multi-Release>
                    <!-- What may lie beside it. -->
                    <Class-Path>mariadb-java-client.jar incumbent-lab.jar</Class-Path>
                  </manifestEntries>
                </transformer>
                <!-- Every part's licence and notice, one after the other. -->
                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                  <resource>META-INF/LICENSE</resource>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                  <resource>META-INF/LICENSE.txt</resource>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                  <resource>META-INF/NOTICE</resource>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                  <resource>META-INF/NOTICE.txt</resource>
                </transformer>
              </transformers>
              <filters>
                <filter>
                  <artifact>*:*</artifact>
                  <excludes>
                    <!-- The signature, index or descriptor of one part does not speak for the whole. -->
                    <exclude>META-INF/*.SF</exclude>
                    <exclude>META-INF/*.DSA</exclude>
                    <exclude>META-INF/*.RSA</exclude>
                    <exclude>META-INF/INDEX.LIST</exclude>
                    <exclude>META-INF/DEPENDENCIES</exclude>
                    <exclude>META-INF/MANIFEST.MF</exclude>
                    <exclude>META-INF/io.netty.versions.properties</exclude>
                    <exclude>META-INF/maven/**</exclude>
                    <!-- Netty's: the JDK's own network and TLS do. -->
                    <exclude>META-INF/native/**</exclude>
                    <exclude>META-INF/native-image/**</exclude>
                    <exclude>META-INF/proguard/**</exclude>
                    <exclude>META-INF/versions/*/OSGI-INF/**</exclude>
                    <exclude>META-INF/versions/*/module-info.class</exclude>
                    <exclude>module-info.class</exclude>
                    <exclude>*.proto</exclude>
                  </excludes>
                </filter>
                <filter>
                  <!-- Only tests and the lab claim ports: these classes are in incumbent-lab.jar. -->
                  <artifact>dev.incumbent:incumbent-hosts</artifact>
                  <excludes>
                    <exclude>dev/incumbent/hosts/Port*</exclude>
                  </excludes>
                </filter>
                <!-- Below: of what two parts bring, one copy. -->
                <filter>
                  <artifact>org.apache.ratis:ratis-thirdparty-misc</artifact>
                  <excludes>
                    <exclude>org/jspecify/**</exclude>
                  </excludes>
                </filter>
                <filter>
                  <artifact>org.apache.ratis:ratis-client</artifact>
                  <excludes>
                    <exclude>ratis-version.properties</exclude>
                  </excludes>
                </filter>
                <filter>
                  <artifact>org.apache.ratis:ratis-metrics-api</artifact>
                  <excludes>
                    <exclude>ratis-version.properties</exclude>
                  </excludes>
                </filter>
                <filter>
                  <artifact>org.apache.ratis:ratis-proto</artifact>
                  <excludes>
                    <exclude>ratis-version.properties</exclude>
                  </excludes>
                </filter>
                <filter>
                  <artifact>org.apache.ratis:ratis-server</artifact>
                  <excludes>
                    <exclude>ratis-version.properties</exclude>
                  </excludes>
                </filter>
                <filter>
                  <artifact>org.apache.ratis:ratis-server-api</artifact>
                  <excludes>
                    <exclude>ratis-version.properties</exclude>
                  </excludes>
                </filter>
                <filter>
                  <!-- All of ours but the command line itself, whose name is the shortest. -->
                  <artifact>dev.incumbent:incumbent-????*</artifact>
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
    <!-- mvn -Pjar,release install: also builds target/incumbent-VERSION.tar.gz in the root of the checkout. -->
    <profile>
      <id>release</id>
      <build>
        <plugins>
          <!-- After the plugins above, because it runs the jar. -->
          <plugin>
            <artifactId>maven-antrun-plugin</artifactId>
            <version>${maven-antrun-plugin.version}</version>
            <executions>
              <execution>
                <id>completion</id>
                <phase>package</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <target>
                    <mkdir dir="${project.build.directory}/completion" />
                    <java jar="${project.build.directory}/incumbent.jar" fork="true" failonerror="true" logError="true"
                        output="${project.build.directory}/completion/incumbent.bash">
                      <arg line="completion bash" />
                    </java>
                    <java jar="${project.build.directory}/incumbent.jar" fork="true" failonerror="true" logError="true"
                        output="${project.build.directory}/completion/incumbent.zsh">
                      <arg line="completion zsh" />
                    </java>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-assembly-plugin</artifactId>
            <version>${maven-assembly-plugin.version}</version>
            <executions>
              <execution>
                <id>distribution</id>
                <phase>package</phase>
                <goals>
                  <goal>single</goal>
                </goals>
                <configuration>
                  <descriptors>
                    <descriptor>src/dist/assembly.xml</descriptor>
                  </descriptors>
                  <finalName>incumbent-${project.version}</finalName>
                  <appendAssemblyId>false</appendAssemblyId>
                  <attach>false</attach>
                  <outputDirectory>${maven.multiModuleProjectDirectory}/target</outputDirectory>
                  <tarLongFileMode>posix</tarLongFileMode>
                  <!-- Unpacked by root, the files must not belong to the user who built them. -->
                  <overrideUid>0</overrideUid>
                  <overrideGid>0</overrideGid>
                  <overrideUserName>root</overrideUserName>
                  <overrideGroupName>root</overrideGroupName>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
