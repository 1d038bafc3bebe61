<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.ashlar</groupId>
  <artifactId>ashlar</artifactId>
  <version>0.3.0</version>
  <packaging>pom</packaging>
  <name>Ashlar</name>
  <description>Distributed, mirrored block storage over NBD.</description>

  <modules>
    <module>common</module>
    <module>metadata</module>
    <module>dataplane</module>
    <module>ops/metrics</module>
    <module>ops/stores</module>
    <module>ops/grpc</module>
    <module>ops</module>
  </modules>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <skipTests>false</skipTests>
    <!-- This file exists while a module has classes that were compiled without static analysis. -->
    <unchecked.marker>${project.build.directory}/unchecked</unchecked.marker>
    <main.analysis>-Xplugin:ErrorProne -XepExcludedPaths:.*/target/generated-.* -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:JSpecifyMode=true -XepDisableWarningsInGeneratedCode</main.analysis>
    <!-- Error Prone triples the time to compile the tests, so it checks them only where CI is set. -->
    <test.analysis>-proc:none</test.analysis>
    <!-- Each suite has its own reports, because a class can have tests in several. -->
    <test.suite>verify</test.suite>
    <!-- Tests tagged "long" run separately, with mvn verify -Plong. -->
    <excludedGroups>long</excludedGroups>
    <!-- Long tests that are also tagged "full" run only with -Dashlar.full=true. -->
    <test.omitted.tag>full</test.omitted.tag>
    <maven.compiler.release>25</maven.compiler.release>
    <!-- Many test classes mostly wait for unreachable servers, so several run in parallel. -->
    <test.processes>3</test.processes>
    <test.heap>2500m</test.heap>
    <!-- Tests are too short to benefit from the optimizing JIT compiler. -->
    <test.jvm.flags>-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=160m -XX:+UseSerialGC -Xms384m -XX:+UseTransparentHugePages -Xlog:pagesize=off</test.jvm.flags>
    <!-- The same holds for the daemons in the short forms of the long tests. -->
    <test.process.flags>-XX:TieredStopAtLevel=1</test.process.flags>

    <ratis.version>3.3.0</ratis.version>
    <rocksdb.version>11.8.1</rocksdb.version>
    <!-- Before raising it, check that the native classifier jars of the new release are available. -->
    <netty.version>4.2.21.Final</netty.version>
    <metrics.version>4.2.40</metrics.version>
    <jmxexporter.version>1.6.0</jmxexporter.version>
    <prometheus.version>1.8.0</prometheus.version>
    <protobuf.version>4.33.1</protobuf.version>
    <zstd.version>1.5.7-28</zstd.version>
    <awssdk.version>2.59.7</awssdk.version>
    <grpc.version>1.86.0</grpc.version>
    <picocli.version>4.7.7</picocli.version>
    <slf4j.version>2.0.18</slf4j.version>
    <logback.version>1.6.8</logback.version>
    <jspecify.version>1.0.0</jspecify.version>
    <jackson.version>2.23.0</jackson.version>
    <junit.version>5.14.4</junit.version>
    <!-- When Maven runs on an older JDK, Surefire and Failsafe 3.5 cannot fork twice, and 3.6.0
         succeeds without running any test. -->
    <surefire.version>3.6.1</surefire.version>
    <archunit.version>1.5.0</archunit.version>
    <axe-core.version>4.10.1</axe-core.version>
    <japicmp.version>0.27.0</japicmp.version>
    <errorprone.version>2.52.0</errorprone.version>
    <nullaway.version>0.14.3</nullaway.version>
    <googlejavaformat.version>2.0.0</googlejavaformat.version>

    <!-- Flags that every Ashlar JVM needs on Java 25: native access for Netty and RocksDB, and no
         Unsafe warning for Ratis' shaded protobuf. ops/bin/ashlar passes the same flags. -->
    <ashlar.jvm.flags>--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow</ashlar.jvm.flags>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.ashlar</groupId>
        <artifactId>ashlar-common</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.ashlar</groupId>
        <artifactId>ashlar-metadata</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.ashlar</groupId>
        <artifactId>ashlar-dataplane</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.apache.ratis</groupId>
        <artifactId>ratis-server</artifactId>
        <version>${ratis.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.ratis</groupId>
        <artifactId>ratis-grpc</artifactId>
        <version>${ratis.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.ratis</groupId>
        <artifactId>ratis-client</artifactId>
        <version>${ratis.version}</version>
      </dependency>
      <dependency>
        <groupId>org.rocksdb</groupId>
        <artifactId>rocksdbjni</artifactId>
        <version>${rocksdb.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-java</artifactId>
        <version>${protobuf.version}</version>
      </dependency>
      <dependency>
        <groupId>io.dropwizard.metrics</groupId>
        <artifactId>metrics-core</artifactId>
        <version>${metrics.version}</version>
      </dependency>
      <dependency>
        <groupId>io.dropwizard.metrics</groupId>
        <artifactId>metrics-jmx</artifactId>
        <version>${metrics.version}</version>
      </dependency>
      <dependency>
        <groupId>io.ashlar</groupId>
        <artifactId>ashlar-exporter</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.ashlar</groupId>
        <artifactId>ashlar-stores</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.ashlar</groupId>
        <artifactId>ashlar-grpc</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.grpc</groupId>
        <artifactId>grpc-bom</artifactId>
        <version>${grpc.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.github.luben</groupId>
        <artifactId>zstd-jni</artifactId>
        <version>${zstd.version}</version>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>s3</artifactId>
        <version>${awssdk.version}</version>
        <exclusions>
          <exclusion>
            <!-- Only needed by the SDK's asynchronous client, which Ashlar does not use. -->
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>netty-nio-client</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>sts</artifactId>
        <version>${awssdk.version}</version>
        <exclusions>
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>netty-nio-client</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>sso</artifactId>
        <version>${awssdk.version}</version>
        <exclusions>
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>netty-nio-client</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>ssooidc</artifactId>
        <version>${awssdk.version}</version>
        <exclusions>
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>netty-nio-client</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>apache5-client</artifactId>
        <version>${awssdk.version}</version>
      </dependency>
      <dependency>
        <groupId>io.prometheus.jmx</groupId>
        <artifactId>collector</artifactId>
        <version>${jmxexporter.version}</version>
        <exclusions>
          <exclusion>
            <!-- Only needed for TLS to a remote JVM. The collector runs inside the daemon. -->
            <groupId>io.github.hakky54</groupId>
            <artifactId>ayza</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>io.prometheus</groupId>
        <artifactId>prometheus-metrics-bom</artifactId>
        <version>${prometheus.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <dependency>
        <groupId>com.fasterxml.jackson.core</groupId>
        <artifactId>jackson-databind</artifactId>
        <version>${jackson.version}</version>
      </dependency>
      <dependency>
        <groupId>com.fasterxml.jackson.datatype</groupId>
        <artifactId>jackson-datatype-jdk8</artifactId>
        <version>${jackson.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>jul-to-slf4j</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>ch.qos.logback</groupId>
        <artifactId>logback-classic</artifactId>
        <version>${logback.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jspecify</groupId>
        <artifactId>jspecify</artifactId>
        <version>${jspecify.version}</version>
      </dependency>
      <dependency>
        <groupId>org.junit.jupiter</groupId>
        <artifactId>junit-jupiter</artifactId>
        <version>${junit.version}</version>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit-junit5</artifactId>
        <version>${archunit.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.3.1</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.4.2</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.8.1</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-antrun-plugin</artifactId>
          <version>3.1.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>${surefire.version}</version>
          <configuration>
            <argLine>${test.jvm.flags} ${ashlar.jvm.flags}</argLine>
            <trimStackTrace>false</trimStackTrace>
            <!-- The output of tests and their daemons goes to files next to the reports. -->
            <redirectTestOutputToFile>true</redirectTestOutputToFile>
            <reportsDirectory>${project.build.directory}/${test.suite}-reports</reportsDirectory>
            <runOrder>balanced</runOrder>
            <runOrderStatisticsFileChecksum>${test.suite}-process</runOrderStatisticsFileChecksum>
          </configuration>
        </plugin>
        <plugin>
          <groupId>io.github.ascopes</groupId>
          <artifactId>protobuf-maven-plugin</artifactId>
          <version>3.10.2</version>
          <configuration>
            <protocVersion>${protobuf.version}</protocVersion>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-toolchains-plugin</artifactId>
        <version>3.3.0</version>
        <executions>
          <execution>
            <!-- Maven prints this id when no JDK 25 is found, so it serves as the error message. -->
            <id>Ashlar needs a JDK 25 beside the one that runs Maven: install one, for example temurin-25-jdk, or set JAVA25_HOME</id>
            <goals>
              <goal>select-jdk-toolchain</goal>
            </goals>
            <configuration>
              <version>[25,26)</version>
              <!-- Select a toolchain even if Maven runs on JDK 25. Without one, the exec plugin
                   uses the java on the PATH. -->
              <useJdk>Never</useJdk>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- The compiler plugin does not notice changed arguments. After a build with -Pquick it
             would find nothing to compile, and so skip Error Prone. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>unchecked-classes</id>
            <phase>initialize</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <condition property="outdated" value="*classes/**/*.class" else="none">
                  <available file="${unchecked.marker}"/>
                </condition>
                <delete>
                  <fileset dir="${project.build.directory}" includes="${outdated}" erroronmissingdir="false"/>
                </delete>
                <delete file="${unchecked.marker}"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.14.1</version>
        <configuration>
          <fork>true</fork>
          <parameters>true</parameters>
          <compilerArgument>${main.analysis}</compilerArgument>
          <testCompilerArgument>${test.analysis}</testCompilerArgument>
          <compilerArgs>
            <arg>-Xlint:all,-processing,-serial,-path</arg>
            <arg>-Werror</arg>
            <arg>-XDcompilePolicy=simple</arg>
            <arg>--should-stop=ifError=FLOW</arg>
            <!-- A javac run is too short to benefit from the optimizing JIT compiler. -->
            <arg>-J-XX:TieredStopAtLevel=1</arg>
            <arg>-J-XX:ReservedCodeCacheSize=160m</arg>
            <arg>-J-XX:+UseParallelGC</arg>
            <arg>-J-Xms768m</arg>
            <arg>-J-Xmn512m</arg>
            <arg>-J-XX:+UseTransparentHugePages</arg>
            <arg>-J-Xlog:pagesize=off</arg>
            <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.api=ALL-UNNAMED</arg>
            <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.file=ALL-UNNAMED</arg>
            <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.main=ALL-UNNAMED</arg>
            <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.model=ALL-UNNAMED</arg>
            <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.parser=ALL-UNNAMED</arg>
            <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.processing=ALL-UNNAMED</arg>
            <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.tree=ALL-UNNAMED</arg>
            <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.util=ALL-UNNAMED</arg>
            <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.code=ALL-UNNAMED</arg>
            <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.comp=ALL-UNNAMED</arg>
          </compilerArgs>
          <annotationProcessorPaths>
            <path>
              <groupId>com.google.errorprone</groupId>
              <artifactId>error_prone_core</artifactId>
              <version>${errorprone.version}</version>
            </path>
            <path>
              <groupId>com.uber.nullaway</groupId>
              <artifactId>nullaway</artifactId>
              <version>${nullaway.version}</version>
            </path>
          </annotationProcessorPaths>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>${surefire.version}</version>
        <configuration>
          <argLine>-Xmx${test.heap} ${test.jvm.flags} ${ashlar.jvm.flags}</argLine>
          <trimStackTrace>false</trimStackTrace>
          <redirectTestOutputToFile>true</redirectTestOutputToFile>
          <reportsDirectory>${project.build.directory}/${test.suite}-reports</reportsDirectory>
          <!-- The slowest classes start first, so that no fork runs alone at the end. The times are
               those of the last run, or those that .ci/check-reports writes from .ci/tests. -->
          <runOrder>balanced</runOrder>
          <runOrderStatisticsFileChecksum>${test.suite}-unit</runOrderStatisticsFileChecksum>
          <forkCount>${test.processes}</forkCount>
          <reuseForks>true</reuseForks>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- google-java-format runs inside Maven's own JVM and needs 21 or newer there; .ci/run and
         `JAVA_HOME=<jdk 25> mvn verify` check the format, `mvn spotless:apply` fixes it. -->
    <profile>
      <id>format</id>
      <activation>
        <jdk>[21,)</jdk>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
            <version>3.11.0</version>
            <configuration>
              <java>
                <includes>
                  <include>src/*/java/**/*.java</include>
                </includes>
                <googleJavaFormat>
                  <version>${googlejavaformat.version}</version>
                  <style>AOSP</style>
                </googleJavaFormat>
              </java>
            </configuration>
            <executions>
              <execution>
                <phase>process-sources</phase>
                <goals>
                  <goal>check</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Runs only the tests tagged "long". -->
    <profile>
      <id>long</id>
      <properties>
        <test.suite>long</test.suite>
        <groups>long</groups>
        <excludedGroups>${test.omitted.tag}</excludedGroups>
      </properties>
    </profile>
    <!-- Runs the full forms of the long tests. -->
    <profile>
      <id>full</id>
      <activation>
        <property>
          <name>ashlar.full</name>
          <value>true</value>
        </property>
      </activation>
      <properties>
        <test.omitted.tag>unused</test.omitted.tag>
        <test.process.flags/>
      </properties>
    </profile>
    <profile>
      <id>ci</id>
      <activation>
        <property>
          <name>env.CI</name>
        </property>
      </activation>
      <properties>
        <test.analysis>${main.analysis}</test.analysis>
      </properties>
    </profile>
    <!-- For fast local builds: javac without static analysis. `mvn -Pquick -pl dataplane -am test`. -->
    <profile>
      <id>quick</id>
      <properties>
        <spotless.check.skip>true</spotless.check.skip>
        <main.analysis>-proc:none</main.analysis>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>unchecked-classes</id>
                <configuration>
                  <target combine.self="override">
                    <touch file="${unchecked.marker}" mkdirs="true" verbose="false"/>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <compilerArgs combine.self="override">
                <arg>-Xlint:all,-processing,-serial,-path</arg>
                <arg>-J-XX:TieredStopAtLevel=1</arg>
              </compilerArgs>
              <annotationProcessorPaths combine.self="override"/>
              <proc>none</proc>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
