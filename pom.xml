<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- It has the compiler, the checks of format, code and dependencies, and the profile "fast", which skips those checks. -->
  <parent>
    <groupId>dev.highlander</groupId>
    <artifactId>highlander-checks</artifactId>
    <version>0.5.0-SNAPSHOT</version>
    <relativePath>.mvn/checks/pom.xml</relativePath>
  </parent>

  <artifactId>highlander-parent</artifactId>
  <packaging>pom</packaging>

  <name>Highlander</name>
  <description>One supervised child per key, across nodes: claim a key, run the child while the key is provably ours.</description>

  <!-- A module depends only on those above it, except that tests use the servers and the search of "proof". -->
  <modules>
    <module>.mvn/checks</module>
    <module>highlander-bom</module>
    <module>highlander-core</module>
    <module>highlander-testkit</module>
    <module>services/jdbc</module>
    <module>services/postgres</module>
    <module>highlander-micrometer</module>
    <module>highlander-page</module>
    <module>services/cluster</module>
    <module>services/store</module>
    <module>services/kubernetes</module>
    <module>services/redis</module>
    <module>spring/boot</module>
    <module>spring/boot-4</module>
    <module>spring/boot-3</module>
    <module>spring/starter</module>
    <module>spring/test</module>
    <module>highlander-cli</module>
    <module>proof</module>
  </modules>

  <properties>
    <!-- A test with one of these tags runs with the profile of the same name. CI uses -Pthorough. -->
    <tests.without.tag>thorough|drills|majors</tests.without.tag>
    <!-- A test with this tag needs an argument, such as a seed, so it runs only with -Dtest. -->
    <tests.excluded>${tests.without.tag}|on-request</tests.excluded>
    <!-- A test that hangs fails by name, with a thread dump. A JVM that still hangs is killed after surefire.timeout seconds. -->
    <test.timeout>10m</test.timeout>
    <surefire.timeout>1800</surefire.timeout>
    <!-- In this order the last tests of most modules are short, so that no JVM works on alone for long. -->
    <surefire.runOrder>alphabetical</surefire.runOrder>
    <!-- proof/test-log prints each failure with the output of its test. It prints other output only if test.log is "all". -->
    <test.log>failures</test.log>
    <maven.test.additionalClasspath>${maven.multiModuleProjectDirectory}/proof/test-log/resources</maven.test.additionalClasspath>
    <!-- Tests read their size from these system properties, which the profiles raise. -->
    <highlander.thorough>false</highlander.thorough>
    <highlander.drills>short</highlander.drills>
    <highlander.soak.events>0</highlander.soak.events>
    <test.options></test.options>
    <!-- A database or a process may write a last file while JUnit deletes its folder. That is no failure of the test. -->
    <junit.parameters>junit.jupiter.tempdir.deletion.strategy.default=org.junit.jupiter.api.io.TempDirDeletionStrategy$IgnoreFailures</junit.parameters>
    <!-- A test's JVM ends before the C2 compiler pays off. -->
    <argLine>
      -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Dtest.log=${test.log} ${test.options}
      -Djunit.jupiter.execution.timeout.default=${test.timeout} -Djunit.jupiter.execution.timeout.threaddump.enabled=true
      -Dhighlander.thorough=${highlander.thorough} -Dhighlander.drills=${highlander.drills}
      -Dhighlander.soak.events=${highlander.soak.events}
    </argLine>

    <!-- Versions that are used more than once. docs/dependencies.md gives the reason for each. -->
    <micrometer.version>1.17.2</micrometer.version>
    <jackson.version>3.2.4</jackson.version>
    <slf4j.version>2.0.20</slf4j.version>
    <archunit.version>1.5.0</archunit.version>
    <cron-utils.version>9.2.1</cron-utils.version>
    <logback.version>1.6.6</logback.version>
    <spring-boot4.version>4.1.1</spring-boot4.version>
    <spring-boot4.pgjdbc.version>42.7.13</spring-boot4.pgjdbc.version>
    <spring-boot3.version>3.5.16</spring-boot3.version>
    <spring-boot3.pgjdbc.version>42.7.11</spring-boot3.pgjdbc.version>
    <junit.version>6.1.3</junit.version>
    <surefire.version>3.6.1</surefire.version>
    <snakeyaml-engine.version>3.0.1</snakeyaml-engine.version>
    <hikaricp.version>7.1.0</hikaricp.version>
    <shedlock.version>7.10.1</shedlock.version>
    <tomcat-jdbc.version>11.0.29</tomcat-jdbc.version>
    <commons-dbcp2.version>2.14.0</commons-dbcp2.version>
    <c3p0.version>0.11.2</c3p0.version>
    <agroal.version>3.2.1</agroal.version>
    <h2.version>2.4.240</h2.version>
    <mariadb-java-client.version>3.5.11</mariadb-java-client.version>
    <mysql-connector-j.version>9.5.0</mysql-connector-j.version>
    <postgres13.version>13.22.0</postgres13.version>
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
        <version>1.0.1</version>
      </dependency>
      <dependency>
        <groupId>org.postgresql</groupId>
        <artifactId>postgresql</artifactId>
        <version>42.7.14</version>
      </dependency>
      <!-- pgjdbc's annotations must be on the path when compiling, or javac warns. -->
      <dependency>
        <groupId>org.checkerframework</groupId>
        <artifactId>checker-qual</artifactId>
        <version>3.55.1</version>
        <scope>compile</scope>
      </dependency>
      <dependency>
        <groupId>org.jgroups</groupId>
        <artifactId>jgroups</artifactId>
        <version>5.5.7.Final</version>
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
        <version>3.27.7</version>
      </dependency>
      <dependency>
        <groupId>org.awaitility</groupId>
        <artifactId>awaitility</artifactId>
        <version>4.3.0</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <!-- For proof/test-log. -->
  <dependencies>
    <dependency>
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-launcher</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-engine</artifactId>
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
          <artifactId>maven-shade-plugin</artifactId>
          <version>3.6.2</version>
        </plugin>
        <plugin>
          <artifactId>maven-source-plugin</artifactId>
          <version>3.4.0</version>
          <executions>
            <execution>
              <id>sources</id>
              <goals><goal>jar-no-fork</goal></goals>
            </execution>
          </executions>
        </plugin>
      </plugins>
    </pluginManagement>

    <plugins>
      <!-- As a source and not as a module, so that "-pl highlander-core" needs no other module. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <version>3.6.1</version>
        <executions>
          <execution>
            <id>test-log</id>
            <goals><goal>add-test-source</goal></goals>
            <configuration>
              <sources>
                <source>${maven.multiModuleProjectDirectory}/proof/test-log/java</source>
              </sources>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>${surefire.version}</version>
        <configuration>
          <useModulePath>false</useModulePath>
          <excludedGroups>${tests.excluded}</excludedGroups>
          <!-- No lines for each test class, only the totals. -->
          <statelessTestsetInfoReporter><disable>true</disable></statelessTestsetInfoReporter>
          <properties><configurationParameters>${junit.parameters}</configurationParameters></properties>
        </configuration>
      </plugin>

      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <version>${surefire.version}</version>
        <configuration>
          <useModulePath>false</useModulePath>
          <excludedGroups>${tests.excluded}</excludedGroups>
          <statelessTestsetInfoReporter><disable>true</disable></statelessTestsetInfoReporter>
          <properties><configurationParameters>${junit.parameters}</configurationParameters></properties>
          <runOrder>${surefire.runOrder}</runOrder>
          <forkedProcessTimeoutInSeconds>${surefire.timeout}</forkedProcessTimeoutInSeconds>
          <!-- The classes, not the jar: the same class path as the unit tests. -->
          <classesDirectory>${project.build.outputDirectory}</classesDirectory>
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
        <artifactId>maven-jar-plugin</artifactId>
        <version>3.5.1</version>
        <configuration>
          <archive>
            <manifest>
              <addDefaultImplementationEntries>true</addDefaultImplementationEntries>
            </manifest>
          </archive>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <!-- CONTRIBUTING.md and proof/README.md have the command for each profile. -->
  <profiles>
    <profile>
      <id>everything</id>
      <activation>
        <property><name>!published</name></property>
      </activation>
      <modules>
        <module>dist</module>
      </modules>
    </profile>

    <!-- "./mvnw install -Dpublished" installs the published modules, with sources and without tests. -->
    <profile>
      <id>published</id>
      <activation>
        <property><name>published</name></property>
      </activation>
      <properties>
        <maven.test.skip>true</maven.test.skip>
      </properties>
      <build>
        <plugins>
          <plugin><artifactId>maven-source-plugin</artifactId></plugin>
        </plugins>
      </build>
    </profile>

    <profile>
      <id>release</id>
      <build>
        <defaultGoal>deploy</defaultGoal>
        <plugins>
          <!-- Maven Central asks each jar for Javadoc. A module without public packages supplies a README instead. -->
          <plugin>
            <artifactId>maven-jar-plugin</artifactId>
            <executions>
              <execution>
                <id>readme-as-javadoc</id>
                <goals><goal>jar</goal></goals>
                <configuration>
                  <classifier>javadoc</classifier>
                  <classesDirectory>src/main/javadoc</classesDirectory>
                  <skipIfEmpty>true</skipIfEmpty>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin><artifactId>maven-source-plugin</artifactId></plugin>
          <plugin>
            <artifactId>maven-javadoc-plugin</artifactId>
            <version>3.12.0</version>
            <configuration>
              <excludePackageNames>*.internal:*.internal.*:dev.highlander.cli:dev.highlander.cli.*</excludePackageNames>
              <doclint>all,-missing</doclint>
              <failOnWarnings>true</failOnWarnings>
              <notimestamp>true</notimestamp>
            </configuration>
            <executions>
              <execution>
                <id>javadoc</id>
                <goals><goal>jar</goal></goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- Adds the long tests. The profile with this id in the parent adds the slow checks. -->
    <profile>
      <id>thorough</id>
      <properties>
        <tests.without.tag>drills|majors</tests.without.tag>
        <highlander.thorough>true</highlander.thorough>
      </properties>
    </profile>

    <profile>
      <id>on-request</id>
      <activation>
        <property><name>test</name></property>
      </activation>
      <properties>
        <tests.excluded>${tests.without.tag}</tests.excluded>
      </properties>
    </profile>

    <!-- For .ci/run, which has built everything. Tests of other modules use the classes and jars, so nothing may write them anew. -->
    <profile>
      <id>built</id>
      <properties>
        <exec.skip>true</exec.skip>
        <assembly.skipAssembly>true</assembly.skipAssembly>
        <jdeb.skip>true</jdeb.skip>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <artifactId>maven-shade-plugin</artifactId>
              <configuration><skip>true</skip></configuration>
            </plugin>
          </plugins>
        </pluginManagement>
        <plugins>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <executions>
              <execution><id>default-compile</id><phase>none</phase></execution>
              <execution><id>default-testCompile</id><phase>none</phase></execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-resources-plugin</artifactId>
            <executions>
              <execution><id>default-resources</id><phase>none</phase></execution>
              <execution><id>default-testResources</id><phase>none</phase></execution>
            </executions>
          </plugin>
          <!-- A check that only skips itself is still loaded, which takes seconds in each of CI's steps. -->
          <plugin>
            <artifactId>maven-enforcer-plugin</artifactId>
            <executions>
              <execution><id>enforce</id><phase>none</phase></execution>
              <execution><id>duplicate-classes</id><phase>none</phase></execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-artifact-plugin</artifactId>
            <executions>
              <execution><id>reproducible</id><phase>none</phase></execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-dependency-plugin</artifactId>
            <executions>
              <execution><id>analyze</id><phase>none</phase></execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
            <executions>
              <execution><id>format</id><phase>none</phase></execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- The profiles from here on change how the tests of published modules run, so they can't be in proof/pom.xml. -->
    <profile>
      <id>drills</id>
      <properties>
        <tests.without.tag>majors</tests.without.tag>
        <highlander.thorough>true</highlander.thorough>
        <highlander.drills>long</highlander.drills>
        <test.log>all</test.log>
        <test.timeout>2h</test.timeout>
        <surefire.timeout>14400</surefire.timeout>
      </properties>
    </profile>

    <profile>
      <id>majors</id>
      <properties>
        <tests.without.tag>drills</tests.without.tag>
        <highlander.thorough>true</highlander.thorough>
        <test.log>all</test.log>
        <test.timeout>20m</test.timeout>
      </properties>
    </profile>

    <profile>
      <id>soak</id>
      <properties>
        <tests.without.tag>drills|majors</tests.without.tag>
        <highlander.thorough>true</highlander.thorough>
        <highlander.soak.events>1000000000</highlander.soak.events>
        <test.log>all</test.log>
        <test.timeout>12h</test.timeout>
        <surefire.timeout>86400</surefire.timeout>
      </properties>
    </profile>

    <profile>
      <id>coverage</id>
      <properties>
        <tests.without.tag>drills|majors</tests.without.tag>
        <highlander.thorough>true</highlander.thorough>
        <!-- More seeds cover nothing more. -->
        <test.options>-Dsim.seeds=2000</test.options>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.jacoco</groupId>
            <artifactId>jacoco-maven-plugin</artifactId>
            <version>0.8.15</version>
            <executions>
              <execution>
                <id>record</id>
                <goals><goal>prepare-agent</goal></goals>
                <configuration>
                  <includes>
                    <include>dev.highlander.*</include>
                  </includes>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- A module takes part by naming its classes and tests in a profile with this id. Ordinary tests are skipped. -->
    <profile>
      <id>mutation</id>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <artifactId>maven-surefire-plugin</artifactId>
              <configuration>
                <skipTests>true</skipTests>
              </configuration>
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
                <outputFormats>HTML,XML</outputFormats>
              </configuration>
              <executions>
                <execution>
                  <id>mutants</id>
                  <phase>verify</phase>
                  <goals><goal>mutationCoverage</goal></goals>
                </execution>
              </executions>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
  </profiles>
</project>
