<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.highlander</groupId>
    <artifactId>highlander-proof</artifactId>
    <version>0.3.0-SNAPSHOT</version>
  </parent>

  <artifactId>highlander-compatibility</artifactId>

  <name>Highlander compatibility</name>
  <description>Checks that this version keeps what earlier versions offer. Not published.</description>

  <properties>
    <!-- Tests read the classes of all modules as files, which the analysis takes for unused dependencies. -->
    <mdep.analyze.skip>true</mdep.analyze.skip>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- Before that of Boot, which is another. -->
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-dependencies</artifactId>
        <version>${spring-boot4.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <!-- Its single jar runs beside that of the released version, so it is built first. -->
    <dependency>
      <groupId>dev.highlander</groupId>
      <artifactId>highlander-cli</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.highlander</groupId>
      <artifactId>highlander-embedded-postgres</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.highlander</groupId>
      <artifactId>highlander-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.highlander</groupId>
      <artifactId>highlander-postgres</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.highlander</groupId>
      <artifactId>highlander-jdbc</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.highlander</groupId>
      <artifactId>highlander-cluster</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.highlander</groupId>
      <artifactId>highlander-micrometer</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.highlander</groupId>
      <artifactId>highlander-testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.highlander</groupId>
      <artifactId>highlander-spring-boot</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.highlander</groupId>
      <artifactId>highlander-spring-boot-4</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.highlander</groupId>
      <artifactId>highlander-spring-boot-3</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.highlander</groupId>
      <artifactId>highlander-spring-boot-test</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Classes that signatures of the starter name. -->
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-actuator-autoconfigure</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework</groupId>
      <artifactId>spring-test</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework</groupId>
      <artifactId>spring-web</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework</groupId>
      <artifactId>spring-webflux</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.integration</groupId>
      <artifactId>spring-integration-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <!-- The build of the released version finds its plugins and libraries there. -->
            <highlander.repository>${settings.localRepository}</highlander.repository>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
