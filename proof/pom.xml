<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.highlander</groupId>
    <artifactId>highlander-parent</artifactId>
    <version>0.16.0-SNAPSHOT</version>
  </parent>

  <artifactId>highlander-proof</artifactId>
  <packaging>pom</packaging>

  <name>Highlander proof</name>
  <description>The parent of test rigs, drills, benchmarks and the demo. None of them is published.</description>

  <!-- Maven resolves these for the tests of published modules, even if it skips the tests. -->
  <modules>
    <module>servers</module>
    <module>explore</module>
  </modules>

  <properties>
    <selenium.version>4.55.0</selenium.version>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.source.skip>true</maven.source.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <gpg.skip>true</gpg.skip>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>dev.highlander</groupId>
        <artifactId>highlander-drills</artifactId>
        <version>${project.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <!-- proof/README.md has the command for each profile. -->
  <profiles>
    <profile>
      <id>everything</id>
      <activation>
        <property><name>!published</name></property>
      </activation>
      <modules>
        <module>drills</module>
        <module>compatibility</module>
      </modules>
    </profile>

    <!-- Nothing that is published needs these modules, so only CI builds them. -->
    <profile>
      <id>thorough</id>
      <modules>
        <module>demo</module>
        <module>bench</module>
        <module>sample-tests/spring-boot-4</module>
        <module>sample-tests/spring-boot-3</module>
        <module>listeners/boot-4</module>
        <module>listeners/boot-3</module>
        <module>database-work</module>
        <module>sample-tests/web-stacks</module>
        <module>sample-tests/cdi</module>
        <module>sample-tests/lock-service</module>
        <module>manual</module>
        <module>components</module>
      </modules>
    </profile>

    <profile>
      <id>drills</id>
      <modules>
        <module>demo</module>
        <module>bench</module>
        <module>sample-tests/spring-boot-4</module>
        <module>sample-tests/spring-boot-3</module>
        <module>components</module>
        <module>listeners/boot-4</module>
        <module>listeners/boot-3</module>
        <module>database-work</module>
      </modules>
    </profile>

    <!-- The model checker takes a slow test for one that hangs, so it needs the machine to itself. -->
    <profile>
      <id>interleavings</id>
      <modules>
        <module>interleavings</module>
      </modules>
    </profile>

    <profile>
      <id>coverage</id>
      <modules>
        <module>coverage</module>
      </modules>
    </profile>
  </profiles>
</project>
