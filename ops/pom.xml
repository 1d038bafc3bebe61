<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.ashlar</groupId>
    <artifactId>ashlar</artifactId>
    <version>0.4.0</version>
  </parent>

  <artifactId>ashlar-ops</artifactId>
  <name>Ashlar ops</name>
  <description>Command line, launchers, local cluster, fault and load tools.</description>

  <dependencies>
    <dependency>
      <groupId>io.ashlar</groupId>
      <artifactId>ashlar-dataplane</artifactId>
    </dependency>
    <dependency>
      <!-- Loaded through ServiceLoader. -->
      <groupId>io.ashlar</groupId>
      <artifactId>ashlar-exporter</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <!-- Loaded through ServiceLoader. -->
      <groupId>io.ashlar</groupId>
      <artifactId>ashlar-stores</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>io.ashlar</groupId>
      <artifactId>ashlar-grpc</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-codec-http</artifactId>
    </dependency>
    <dependency>
      <!-- The JDK has no public API that issues certificates. -->
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcpkix-jdk18on</artifactId>
    </dependency>
    <dependency>
      <groupId>org.eclipse.angus</groupId>
      <artifactId>angus-mail</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>jul-to-slf4j</artifactId>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit-junit5</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- Only for axe.min.js, which checks the console's accessibility. -->
      <groupId>com.deque.html.axe-core</groupId>
      <artifactId>selenium</artifactId>
      <version>${axe-core.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>

  <properties>
    <ashlar.distribution.skip>true</ashlar.distribution.skip>
    <ashlar.image.skip>true</ashlar.image.skip>
    <test.processes>4</test.processes>
    <!-- Process tests spend much of their time waiting, so two run at once. -->
    <test.clusters>2</test.clusters>
  </properties>

  <build>
    <finalName>ashlar-ops</finalName>
    <plugins>
      <plugin>
        <!-- ops/bin/ashlar runs target/ashlar-ops.jar with the class path that is written here. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <!-- Unpacks native libraries, which daemons would otherwise do at each start. -->
            <id>native</id>
            <phase>package</phase>
            <goals>
              <goal>unpack-dependencies</goal>
            </goals>
            <configuration>
              <includeArtifactIds>rocksdbjni,zstd-jni</includeArtifactIds>
              <includes>librocksdbjni-linux64.so,librocksdbjni-linux-aarch64.so,linux/amd64/*,linux/aarch64/*</includes>
              <outputDirectory>${project.build.directory}/native</outputDirectory>
              <!-- The library must match the jar's version, regardless of file timestamps. -->
              <overWriteReleases>true</overWriteReleases>
            </configuration>
          </execution>
          <execution>
            <!-- The console's chart library, with its licence. -->
            <id>chart-js</id>
            <phase>generate-resources</phase>
            <goals>
              <goal>unpack</goal>
            </goals>
            <configuration>
              <overWriteReleases>true</overWriteReleases>
              <artifactItems>
                <artifactItem>
                  <groupId>org.webjars.npm</groupId>
                  <artifactId>chart.js</artifactId>
                  <version>${chart-js.version}</version>
                  <includes>**/chart.umd.min.js</includes>
                  <outputDirectory>${project.build.outputDirectory}/io/ashlar/ops/console/lib</outputDirectory>
                  <fileMappers>
                    <org.codehaus.plexus.components.io.filemappers.MergeFileMapper>
                      <targetName>chart.js</targetName>
                    </org.codehaus.plexus.components.io.filemappers.MergeFileMapper>
                  </fileMappers>
                </artifactItem>
                <artifactItem>
                  <groupId>org.webjars.npm</groupId>
                  <artifactId>chart.js</artifactId>
                  <version>${chart-js.version}</version>
                  <includes>**/LICENSE*</includes>
                  <outputDirectory>${project.build.outputDirectory}/META-INF</outputDirectory>
                  <fileMappers>
                    <org.codehaus.plexus.components.io.filemappers.MergeFileMapper>
                      <targetName>LICENSE-Chart.js</targetName>
                    </org.codehaus.plexus.components.io.filemappers.MergeFileMapper>
                  </fileMappers>
                </artifactItem>
              </artifactItems>
            </configuration>
          </execution>
          <execution>
            <id>class-path</id>
            <phase>package</phase>
            <goals>
              <goal>build-classpath</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputFile>${project.build.directory}/class-path</outputFile>
              <!-- ops/bin/ashlar uses this file's timestamp as the time of the last build. -->
              <regenerateFile>true</regenerateFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- Builds the archive, the Debian package and the container image. Also creates the AOT cache,
             because the integration tests start dozens of JVMs. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>distribution</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <skip>${ashlar.distribution.skip}</skip>
              <target>
                <exec executable="${project.basedir}/package/build" failonerror="true" osfamily="unix">
                  <arg value="${project.version}"/>
                </exec>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>image</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <skip>${ashlar.image.skip}</skip>
              <target>
                <exec executable="${project.basedir}/image/build" failonerror="true"/>
              </target>
            </configuration>
          </execution>
          <execution>
            <!-- This module is built last, so the line covers all modules. -->
            <id>skipped-tests</id>
            <phase>verify</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <skip>${skipTests}</skip>
              <target xmlns:unless="ant:unless">
                <java sourcefile="${project.build.testSourceDirectory}/io/ashlar/ops/testing/SkippedTests.java" fork="true" outputproperty="skipped.line" logError="true">
                  <arg value="${maven.build.timestamp}"/>
                  <arg file="${project.basedir}/.."/>
                </java>
                <echo unless:blank="${skipped.line}" level="warning" message="${skipped.line}"/>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>train</id>
            <phase>pre-integration-test</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <skip>${skipTests}</skip>
              <target xmlns:if="ant:if" xmlns:unless="ant:unless">
                <uptodate property="trained" targetfile="${project.build.directory}/ashlar.aot">
                  <srcfiles dir="${project.basedir}/.." includes="pom.xml,*/target/*.jar,ops/*/target/*.jar,ops/bin/ashlar"/>
                </uptodate>
                <!-- The launcher ignores a cache that is older than the last build. -->
                <touch if:set="trained" file="${project.build.directory}/ashlar.aot"/>
                <exec unless:set="trained" executable="${project.basedir}/bin/ashlar" failonerror="true" output="${project.build.directory}/train.log">
                  <arg value="train"/>
                  <env key="ASHLAR_BUILD" value="never"/>
                </exec>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- Runs the integration tests (*IT), which start real processes, after packaging. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <forkCount>${test.clusters}</forkCount>
          <environmentVariables>
            <!-- The launcher must use this build's jars, and not start a nested Maven build. -->
            <ASHLAR_BUILD>never</ASHLAR_BUILD>
          </environmentVariables>
        </configuration>
        <executions>
          <execution>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>distribution</id>
      <properties>
        <ashlar.distribution.skip>false</ashlar.distribution.skip>
      </properties>
    </profile>
    <profile>
      <id>image</id>
      <properties>
        <!-- The image contains the Debian package. -->
        <ashlar.distribution.skip>false</ashlar.distribution.skip>
        <ashlar.image.skip>false</ashlar.image.skip>
      </properties>
    </profile>
    <profile>
      <id>long</id>
      <properties>
        <!-- The long tests install the Debian package. -->
        <ashlar.distribution.skip>false</ashlar.distribution.skip>
      </properties>
      <build>
        <plugins>
          <plugin>
            <!-- ApiIT generates a Python client from the OpenAPI file. -->
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-dependency-plugin</artifactId>
            <executions>
              <execution>
                <id>openapi-generator</id>
                <phase>pre-integration-test</phase>
                <goals>
                  <goal>copy</goal>
                </goals>
                <configuration>
                  <artifactItems>
                    <artifactItem>
                      <groupId>org.openapitools</groupId>
                      <artifactId>openapi-generator-cli</artifactId>
                      <version>7.27.0</version>
                      <destFileName>openapi-generator-cli.jar</destFileName>
                    </artifactItem>
                  </artifactItems>
                  <outputDirectory>${project.build.directory}/tools</outputDirectory>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <!-- Tests tagged "exclusive" need an otherwise idle machine, and run after the others. -->
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-failsafe-plugin</artifactId>
            <configuration>
              <environmentVariables>
                <ASHLAR_JAVA_OPTS>${test.process.flags}</ASHLAR_JAVA_OPTS>
              </environmentVariables>
            </configuration>
            <executions>
              <execution>
                <id>default</id>
                <configuration>
                  <excludedGroups>exclusive,${test.omitted.tag}</excludedGroups>
                  <!-- These JVMs run for many minutes, and also make the backups of the short forms.
                       Without the optimizing compiler, AES-GCM handles about 10 MB/s. -->
                  <argLine>${test.jvm.flags} -XX:TieredStopAtLevel=4 -XX:ReservedCodeCacheSize=240m ${ashlar.jvm.flags}</argLine>
                </configuration>
              </execution>
              <execution>
                <id>exclusive</id>
                <goals>
                  <goal>integration-test</goal>
                </goals>
                <configuration>
                  <forkCount>1</forkCount>
                  <groups>exclusive</groups>
                  <reportsDirectory>${project.build.directory}/exclusive-reports</reportsDirectory>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
