<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd" child.project.url.inherit.append.path="false">
  <modelVersion>4.0.0</modelVersion>

  <groupId>dev.highlander</groupId>
  <artifactId>highlander-parent</artifactId>
  <version>0.3.0-SNAPSHOT</version>
  <packaging>pom</packaging>

  <name>Highlander</name>
  <description>One supervised child per key, across nodes: claim a key, run the child while the key is provably ours.</description>
  <!-- Maven Central asks for an address and accepts the domain of the group id. It has to exist before the first upload. -->
  <url>https://highlander.dev</url>

  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
      <distribution>repo</distribution>
    </license>
  </licenses>

  <developers>
    <developer>
      <name>The Highlander team</name>
      <url>https://highlander.dev</url>
    </developer>
  </developers>

  <scm child.scm.connection.inherit.append.path="false" child.scm.url.inherit.append.path="false">
    <connection>scm:git:https://highlander.dev/highlander.git</connection>
    <url>https://highlander.dev/highlander</url>
  </scm>

  <!-- Published modules, in the order of what may depend on what, and the servers that their tests need. The profile
       "everything" adds the rest. -->
  <modules>
    <module>highlander-bom</module>
    <module>highlander-core</module>
    <module>proof/servers</module>
    <module>proof/explore</module>
    <module>highlander-testkit</module>
    <module>services/jdbc</module>
    <module>services/postgres</module>
    <module>highlander-micrometer</module>
    <module>services/cluster</module>
    <module>spring/boot</module>
    <module>spring/boot-4</module>
    <module>spring/boot-3</module>
    <module>spring/starter</module>
    <module>spring/test</module>
    <module>highlander-cli</module>
  </modules>

  <properties>
    <!-- The same inputs give the same bytes: raised by hand with each release. -->
    <project.build.outputTimestamp>2026-11-20T00:00:00Z</project.build.outputTimestamp>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <maven.compiler.release>17</maven.compiler.release>

    <!-- Tests with the tag "thorough" take long: every build leaves them out, and -Pthorough runs them alone. -->
    <tests.with.tag></tests.with.tag>
    <tests.without.tag>thorough</tests.without.tag>
    <!-- A test's JVM ends before the second compiler pays. Without it, tests of the starter take half of the processor time. -->
    <argLine>-XX:+UseSerialGC -XX:TieredStopAtLevel=1</argLine>
    <!-- Tests read this as a system property: "short" in every build, "long" with -Pdrills. -->
    <highlander.drills>short</highlander.drills>
    <!-- Likewise: "ends" for the oldest and the newest major of Postgres, "all" with -Pmajors. -->
    <highlander.majors>ends</highlander.majors>
    <!-- How many JVMs run tests side by side: more in modules whose tests wait for servers and processes. -->
    <test.forks>1</test.forks>
    <!-- In this order the last tests of most modules are short, so that no JVM works on alone for long. -->
    <test.order>alphabetical</test.order>
    <!-- How many things happen in the simulation of SoakTest; with -Psoak, many. -->
    <highlander.soak.events>0</highlander.soak.events>
    <!-- Where the model checker TLC is, which is on no registry: -Dtlc.jar=…/tla2tools.jar runs it on proof/spec. -->
    <tlc.jar></tlc.jar>

    <!-- A test that hangs fails by name with a thread dump; a JVM that hangs all the same is killed. -->
    <test.timeout>10 m</test.timeout>
    <test.jvm.timeout.seconds>1800</test.jvm.timeout.seconds>

    <!-- What products are made of -->
    <jspecify.version>1.0.1</jspecify.version>
    <pgjdbc.version>42.7.14</pgjdbc.version>
    <checker-qual.version>3.55.1</checker-qual.version>
    <micrometer.version>1.17.2</micrometer.version>
    <jgroups.version>5.5.7.Final</jgroups.version>
    <jgroups-kubernetes.version>3.0.0.Final</jgroups-kubernetes.version>
    <!-- The two lines of Spring Boot. -->
    <spring-boot4.version>4.1.1</spring-boot4.version>
    <spring-boot4.jackson.version>3.1.5</spring-boot4.jackson.version>
    <spring-boot4.pgjdbc.version>42.7.13</spring-boot4.pgjdbc.version>
    <spring-boot3.version>3.5.16</spring-boot3.version>
    <spring-boot3.pgjdbc.version>42.7.11</spring-boot3.pgjdbc.version>
    <spring-boot3.junit.version>5.12.2</spring-boot3.junit.version>
    <picocli.version>4.7.7</picocli.version>
    <jackson.version>3.2.4</jackson.version>
    <slf4j.version>2.0.20</slf4j.version>
    <!-- Released no later than 2.0.18; it runs with the newer API. -->
    <slf4j-jdk-platform-logging.version>2.0.18</slf4j-jdk-platform-logging.version>
    <logback.version>1.6.6</logback.version>

    <!-- What tests are made of -->
    <junit.version>6.1.3</junit.version>
    <assertj.version>3.27.7</assertj.version>
    <awaitility.version>4.3.0</awaitility.version>
    <hikaricp.version>7.1.0</hikaricp.version>
    <hikaricp5.version>5.1.0</hikaricp5.version>
    <spring-boot3.hikaricp.version>6.3.3</spring-boot3.hikaricp.version>
    <spring-boot4.hikaricp.version>7.0.2</spring-boot4.hikaricp.version>
    <tomcat-jdbc.version>11.0.29</tomcat-jdbc.version>
    <commons-dbcp2.version>2.14.0</commons-dbcp2.version>
    <c3p0.version>0.11.2</c3p0.version>
    <agroal.version>3.2.1</agroal.version>
    <h2.version>2.4.240</h2.version>
    <hsqldb.version>2.7.4</hsqldb.version>
    <mariadb-java-client.version>3.5.11</mariadb-java-client.version>
    <mysql-connector-j.version>9.5.0</mysql-connector-j.version>
    <snakeyaml-engine.version>2.10</snakeyaml-engine.version>
    <!-- Of the server that is too old. -->
    <postgres13.version>13.22.0</postgres13.version>
    <archunit.version>1.5.0</archunit.version>
    <lincheck.version>3.7</lincheck.version>

    <!-- Gates -->
    <errorprone.version>2.42.0</errorprone.version>
    <nullaway.version>0.14.3</nullaway.version>
    <palantir-java-format.version>2.103.0</palantir-java-format.version>
    <extra-enforcer-rules.version>1.12.1</extra-enforcer-rules.version>
    <surefire.version>3.6.1</surefire.version>

    <!-- One javac argument each: everything after -Xplugin:ErrorProne belongs to the plugin. -->
    <errorprone.all>-Xplugin:ErrorProne -XepExcludedPaths:.*/generated-sources/.* -XepOpt:NullAway:AnnotatedPackages=dev.highlander</errorprone.all>
    <errorprone.null>-Xep:NullAway:ERROR -Xep:RequireExplicitNullMarking:ERROR</errorprone.null>
    <!-- The other checks of Error Prone run with -Pthorough, on tests too: they take longer than all the rest of the compiler. -->
    <errorprone.main>${errorprone.all} -XepDisableAllChecks ${errorprone.null}</errorprone.main>
    <errorprone.test>${errorprone.none}</errorprone.test>
    <!-- An argument that javac ignores. -->
    <errorprone.none>-XDfast</errorprone.none>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>dev.highlander</groupId>
        <artifactId>highlander-bom</artifactId>
        <version>${project.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>dev.highlander</groupId>
        <artifactId>highlander-embedded-postgres</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.highlander</groupId>
        <artifactId>highlander-explore</artifactId>
        <version>${project.version}</version>
      </dependency>

      <dependency>
        <groupId>org.jspecify</groupId>
        <artifactId>jspecify</artifactId>
        <version>${jspecify.version}</version>
      </dependency>
      <dependency>
        <groupId>org.postgresql</groupId>
        <artifactId>postgresql</artifactId>
        <version>${pgjdbc.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jgroups</groupId>
        <artifactId>jgroups</artifactId>
        <version>${jgroups.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jgroups.kubernetes</groupId>
        <artifactId>jgroups-kubernetes</artifactId>
        <version>${jgroups-kubernetes.version}</version>
      </dependency>
      <!-- pgjdbc's annotations: javac warns where it cannot read them, so they must be on the path when compiling. -->
      <dependency>
        <groupId>org.checkerframework</groupId>
        <artifactId>checker-qual</artifactId>
        <version>${checker-qual.version}</version>
        <scope>compile</scope>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <dependency>
        <groupId>tools.jackson.core</groupId>
        <artifactId>jackson-core</artifactId>
        <version>${jackson.version}</version>
      </dependency>
      <dependency>
        <groupId>tools.jackson.core</groupId>
        <artifactId>jackson-databind</artifactId>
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
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-jdk-platform-logging</artifactId>
        <version>${slf4j-jdk-platform-logging.version}</version>
      </dependency>
      <dependency>
        <groupId>ch.qos.logback</groupId>
        <artifactId>logback-classic</artifactId>
        <version>${logback.version}</version>
      </dependency>
      <dependency>
        <groupId>ch.qos.logback</groupId>
        <artifactId>logback-core</artifactId>
        <version>${logback.version}</version>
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
        <groupId>org.awaitility</groupId>
        <artifactId>awaitility</artifactId>
        <version>${awaitility.version}</version>
      </dependency>
      <dependency>
        <groupId>org.snakeyaml</groupId>
        <artifactId>snakeyaml-engine</artifactId>
        <version>${snakeyaml-engine.version}</version>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit</artifactId>
        <version>${archunit.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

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
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>${surefire.version}</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>${surefire.version}</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-source-plugin</artifactId>
          <version>3.4.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.1.4</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-site-plugin</artifactId>
          <version>3.21.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-shade-plugin</artifactId>
          <version>3.6.2</version>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>build-helper-maven-plugin</artifactId>
          <version>3.6.1</version>
        </plugin>
        <plugin>
          <groupId>org.jacoco</groupId>
          <artifactId>jacoco-maven-plugin</artifactId>
          <version>0.8.15</version>
        </plugin>
        <plugin>
          <groupId>org.pitest</groupId>
          <artifactId>pitest-maven</artifactId>
          <version>1.30.0</version>
          <dependencies>
            <dependency>
              <groupId>org.pitest</groupId>
              <artifactId>pitest-junit5-plugin</artifactId>
              <version>1.2.3</version>
            </dependency>
          </dependencies>
          <configuration>
            <mutationThreshold>90</mutationThreshold>
            <threads>2</threads>
            <timestampedReports>false</timestampedReports>
            <outputFormats>
              <format>HTML</format>
              <format>XML</format>
            </outputFormats>
          </configuration>
          <executions>
            <execution>
              <id>mutants</id>
              <phase>verify</phase>
              <goals>
                <goal>mutationCoverage</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-wrapper-plugin</artifactId>
          <version>3.3.4</version>
          <configuration>
            <mavenVersion>3.9.16</mavenVersion>
            <distributionType>only-script</distributionType>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>

    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.7.0</version>
        <dependencies>
          <dependency>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>extra-enforcer-rules</artifactId>
            <version>${extra-enforcer-rules.version}</version>
          </dependency>
        </dependencies>
        <executions>
          <execution>
            <id>enforce</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireMavenVersion>
                  <version>[3.9,)</version>
                  <message>Maven 3.9 or newer is needed: use ./mvnw, which brings it.</message>
                </requireMavenVersion>
                <requireJavaVersion>
                  <version>[17,)</version>
                </requireJavaVersion>
                <requirePluginVersions>
                  <message>Pin the version of every plugin in the parent.</message>
                </requirePluginVersions>
                <banDuplicatePomDependencyVersions />
                <banDynamicVersions>
                  <allowSnapshots>true</allowSnapshots>
                </banDynamicVersions>
                <dependencyConvergence />
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-artifact-plugin</artifactId>
        <version>3.7.0</version>
        <executions>
          <execution>
            <id>reproducible</id>
            <phase>validate</phase>
            <goals>
              <goal>check-buildplan</goal>
            </goals>
          </execution>
        </executions>
      </plugin>

      <!-- Formatting: "./mvnw spotless:apply" mends what this finds. -->
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>3.11.0</version>
        <configuration>
          <lineEndings>UNIX</lineEndings>
          <java>
            <includes>
              <include>src/main/java/**/*.java</include>
              <include>src/test/java/**/*.java</include>
              <!-- Of this directory alone. The samples have poms without a parent, as an application has. -->
              <include>samples/*/src/*/java/**/*.java</include>
            </includes>
            <palantirJavaFormat>
              <version>${palantir-java-format.version}</version>
            </palantirJavaFormat>
            <removeUnusedImports />
            <endWithNewline />
          </java>
        </configuration>
        <executions>
          <execution>
            <id>format</id>
            <phase>process-sources</phase>
            <goals>
              <goal>check</goal>
            </goals>
          </execution>
        </executions>
      </plugin>

      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <parameters>true</parameters>
          <proc>none</proc>
          <compilerArgs>
            <!-- Concatenations as plain code: to link each at its first use slows down the start of the command. -->
            <arg>-XDstringConcat=inline</arg>
            <arg>-Xlint:all,-requires-automatic</arg>
            <arg>-Werror</arg>
            <arg>-XDcompilePolicy=simple</arg>
            <arg>--should-stop=ifError=FLOW</arg>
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
        <executions>
          <execution>
            <id>default-compile</id>
            <configuration>
              <compilerArgs combine.children="append">
                <arg>-Xdoclint:all,-missing</arg>
                <arg>${errorprone.main}</arg>
              </compilerArgs>
            </configuration>
          </execution>
          <execution>
            <id>default-testCompile</id>
            <configuration>
              <!-- On the class path, so that a test may sit in the package of what it tests. -->
              <useModulePath>false</useModulePath>
              <compilerArgs combine.children="append">
                <arg>${errorprone.test}</arg>
              </compilerArgs>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <useModulePath>false</useModulePath>
          <trimStackTrace>false</trimStackTrace>
          <forkCount>${test.forks}</forkCount>
          <runOrder>${test.order}</runOrder>
          <groups>${tests.with.tag}</groups>
          <excludedGroups>${tests.without.tag}</excludedGroups>
          <forkedProcessTimeoutInSeconds>${test.jvm.timeout.seconds}</forkedProcessTimeoutInSeconds>
          <properties>
            <configurationParameters>
              junit.jupiter.execution.timeout.default = ${test.timeout}
              junit.jupiter.execution.timeout.threaddump.enabled = true
            </configurationParameters>
          </properties>
          <systemPropertyVariables>
            <highlander.drills>${highlander.drills}</highlander.drills>
            <highlander.majors>${highlander.majors}</highlander.majors>
            <highlander.soak.events>${highlander.soak.events}</highlander.soak.events>
            <tlc.jar>${tlc.jar}</tlc.jar>
          </systemPropertyVariables>
        </configuration>
      </plugin>

      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <useModulePath>false</useModulePath>
          <trimStackTrace>false</trimStackTrace>
          <forkCount>${test.forks}</forkCount>
          <runOrder>${test.order}</runOrder>
          <groups>${tests.with.tag}</groups>
          <excludedGroups>${tests.without.tag}</excludedGroups>
          <forkedProcessTimeoutInSeconds>${test.jvm.timeout.seconds}</forkedProcessTimeoutInSeconds>
          <properties>
            <configurationParameters>
              junit.jupiter.execution.timeout.default = ${test.timeout}
              junit.jupiter.execution.timeout.threaddump.enabled = true
            </configurationParameters>
          </properties>
          <!-- The classes, not the jar: the same class path as the unit tests. -->
          <classesDirectory>${project.build.outputDirectory}</classesDirectory>
          <systemPropertyVariables>
            <highlander.drills>${highlander.drills}</highlander.drills>
            <highlander.majors>${highlander.majors}</highlander.majors>
          </systemPropertyVariables>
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

      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifest>
              <addDefaultImplementationEntries>true</addDefaultImplementationEntries>
            </manifest>
          </archive>
        </configuration>
      </plugin>

      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.11.0</version>
        <executions>
          <execution>
            <id>analyze</id>
            <goals>
              <goal>analyze-only</goal>
            </goals>
            <configuration>
              <failOnWarning>true</failOnWarning>
              <!-- What is found by service loading is declared with scope runtime. -->
              <ignoreUnusedRuntime>true</ignoreUnusedRuntime>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Modules that are not published. "./mvnw install -Dpublished" leaves them out. -->
    <profile>
      <id>everything</id>
      <activation>
        <property>
          <name>!published</name>
        </property>
      </activation>
      <modules>
        <module>proof/drills</module>
        <module>proof/demo</module>
        <module>dist</module>
        <module>proof/bench</module>
        <module>proof/sample-tests/spring-boot-4</module>
        <module>proof/sample-tests/spring-boot-3</module>
        <module>proof/sample-tests/cdi</module>
        <module>proof/compatibility</module>
      </modules>
    </profile>

    <!-- "./mvnw install -Dpublished" puts the published modules into the local repository, with sources and without tests. -->
    <profile>
      <id>published</id>
      <activation>
        <property>
          <name>published</name>
        </property>
      </activation>
      <properties>
        <maven.test.skip>true</maven.test.skip>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-source-plugin</artifactId>
            <executions>
              <execution>
                <id>sources</id>
                <goals>
                  <goal>jar-no-fork</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- What every build leaves out, and nothing else: see docs/proof.md. It runs after "./mvnw verify", so it repeats none of
         the checks of that. -->
    <profile>
      <id>thorough</id>
      <properties>
        <tests.with.tag>thorough</tests.with.tag>
        <tests.without.tag></tests.without.tag>
        <errorprone.main>${errorprone.all} ${errorprone.null}</errorprone.main>
        <errorprone.test>${errorprone.all} -Xep:NullAway:OFF</errorprone.test>
        <spotless.check.skip>true</spotless.check.skip>
        <enforcer.skip>true</enforcer.skip>
        <mdep.analyze.skip>true</mdep.analyze.skip>
      </properties>
      <build>
        <plugins>
          <!-- This rule is slow, because it opens every jar of every module. -->
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-enforcer-plugin</artifactId>
            <executions>
              <execution>
                <id>duplicate-classes</id>
                <goals>
                  <goal>enforce</goal>
                </goals>
                <configuration>
                  <skip>false</skip>
                  <rules>
                    <banDuplicateClasses>
                      <findAllDuplicates>true</findAllDuplicates>
                      <ignoreWhenIdentical>false</ignoreWhenIdentical>
                    </banDuplicateClasses>
                  </rules>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <!-- Error Prone looks only at what is compiled, and "./mvnw verify" has compiled all with fewer checks. -->
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-clean-plugin</artifactId>
            <executions>
              <execution>
                <id>classes</id>
                <phase>initialize</phase>
                <goals>
                  <goal>clean</goal>
                </goals>
                <configuration>
                  <excludeDefaultDirectories>true</excludeDefaultDirectories>
                  <filesets>
                    <fileset>
                      <directory>${project.build.outputDirectory}</directory>
                      <includes>
                        <include>**/*.class</include>
                      </includes>
                    </fileset>
                    <fileset>
                      <directory>${project.build.testOutputDirectory}</directory>
                      <includes>
                        <include>**/*.class</include>
                      </includes>
                    </fileset>
                  </filesets>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- The drills, majors and soak add the long tests and longer ones. Only -Pthorough runs all tests on Boot 3.5. -->
    <profile>
      <id>drills</id>
      <properties>
        <tests.without.tag></tests.without.tag>
        <highlander.drills>long</highlander.drills>
        <test.timeout>2 h</test.timeout>
        <test.jvm.timeout.seconds>14400</test.jvm.timeout.seconds>
      </properties>
    </profile>

    <!-- The contract of lock services and a short drill on each major of Postgres; embedded-postgres brings those between the
         oldest and the newest with the same profile. See docs/proof.md. -->
    <profile>
      <id>majors</id>
      <properties>
        <tests.without.tag></tests.without.tag>
        <highlander.majors>all</highlander.majors>
        <test.timeout>20 m</test.timeout>
      </properties>
    </profile>

    <!-- Hours instead of seconds: "-Psoak -Dtest=SoakTest" for the simulation and the fuzzing, "-Psoak,drills" for all. -->
    <profile>
      <id>soak</id>
      <properties>
        <tests.without.tag></tests.without.tag>
        <highlander.soak.events>1000000000</highlander.soak.events>
        <test.timeout>12 h</test.timeout>
        <test.jvm.timeout.seconds>86400</test.jvm.timeout.seconds>
      </properties>
    </profile>

    <!-- For the inner loop and for -Dpublished: compiles and tests without the checks that can wait. -->
    <profile>
      <id>fast</id>
      <activation>
        <property>
          <name>published</name>
        </property>
      </activation>
      <properties>
        <spotless.check.skip>true</spotless.check.skip>
        <enforcer.skip>true</enforcer.skip>
        <mdep.analyze.skip>true</mdep.analyze.skip>
        <!-- Error Prone and NullAway take most of the time of a compilation. -->
        <errorprone.main>${errorprone.none}</errorprone.main>
      </properties>
    </profile>

    <!-- The orders in which threads can meet: the model checker takes a test that is slow for one that hangs, so it has the
         machine to itself. See docs/proof.md, which says what is run how. -->
    <profile>
      <id>interleavings</id>
      <modules>
        <module>proof/interleavings</module>
      </modules>
    </profile>

    <!-- Line and branch coverage of what decides: "./mvnw -Pcoverage -pl proof/coverage -am verify"; see docs/proof.md. -->
    <profile>
      <id>coverage</id>
      <properties>
        <tests.without.tag></tests.without.tag>
      </properties>
      <modules>
        <module>proof/coverage</module>
      </modules>
      <build>
        <plugins>
          <plugin>
            <groupId>org.jacoco</groupId>
            <artifactId>jacoco-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>record</id>
                <goals>
                  <goal>prepare-agent</goal>
                </goals>
                <configuration>
                  <includes>
                    <include>dev.highlander.*</include>
                  </includes>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <systemPropertyVariables>
                <!-- More seeds than these cover nothing more. -->
                <sim.seeds>2000</sim.seeds>
              </systemPropertyVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- Mutants of the pure machines: "./mvnw -Pmutation -pl highlander-core,services/postgres -am verify"; tests don't
         run beside it. What is mutated, and by which tests it is to be found out, is said in the modules. -->
    <profile>
      <id>mutation</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <skipTests>true</skipTests>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>

    <profile>
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-source-plugin</artifactId>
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
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-javadoc-plugin</artifactId>
            <version>3.12.0</version>
            <configuration>
              <doclint>all,-missing</doclint>
              <failOnWarnings>true</failOnWarnings>
              <notimestamp>true</notimestamp>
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
  </profiles>
</project>
