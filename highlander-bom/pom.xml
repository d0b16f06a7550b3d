<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- No parent: whoever imports this would also import the versions that the parent manages for our own build. -->
  <groupId>dev.highlander</groupId>
  <artifactId>highlander-bom</artifactId>
  <version>0.4.0-SNAPSHOT</version>
  <packaging>pom</packaging>

  <name>Highlander BOM</name>
  <description>One version for all published modules of Highlander.</description>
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

  <scm>
    <connection>scm:git:https://highlander.dev/highlander.git</connection>
    <url>https://highlander.dev/highlander</url>
  </scm>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>dev.highlander</groupId>
        <artifactId>highlander-core</artifactId>
        <version>0.4.0-SNAPSHOT</version>
      </dependency>
      <dependency>
        <groupId>dev.highlander</groupId>
        <artifactId>highlander-testkit</artifactId>
        <version>0.4.0-SNAPSHOT</version>
      </dependency>
      <dependency>
        <groupId>dev.highlander</groupId>
        <artifactId>highlander-postgres</artifactId>
        <version>0.4.0-SNAPSHOT</version>
      </dependency>
      <dependency>
        <groupId>dev.highlander</groupId>
        <artifactId>highlander-jdbc</artifactId>
        <version>0.4.0-SNAPSHOT</version>
      </dependency>
      <dependency>
        <groupId>dev.highlander</groupId>
        <artifactId>highlander-micrometer</artifactId>
        <version>0.4.0-SNAPSHOT</version>
      </dependency>
      <dependency>
        <groupId>dev.highlander</groupId>
        <artifactId>highlander-page</artifactId>
        <version>0.4.0-SNAPSHOT</version>
      </dependency>
      <dependency>
        <groupId>dev.highlander</groupId>
        <artifactId>highlander-cluster</artifactId>
        <version>0.4.0-SNAPSHOT</version>
      </dependency>
      <dependency>
        <groupId>dev.highlander</groupId>
        <artifactId>highlander-store</artifactId>
        <version>0.4.0-SNAPSHOT</version>
      </dependency>
      <dependency>
        <groupId>dev.highlander</groupId>
        <artifactId>highlander-kubernetes</artifactId>
        <version>0.4.0-SNAPSHOT</version>
      </dependency>
      <dependency>
        <groupId>dev.highlander</groupId>
        <artifactId>highlander-redis</artifactId>
        <version>0.4.0-SNAPSHOT</version>
      </dependency>
      <dependency>
        <groupId>dev.highlander</groupId>
        <artifactId>highlander-spring-boot</artifactId>
        <version>0.4.0-SNAPSHOT</version>
      </dependency>
      <dependency>
        <groupId>dev.highlander</groupId>
        <artifactId>highlander-spring-boot-4</artifactId>
        <version>0.4.0-SNAPSHOT</version>
      </dependency>
      <dependency>
        <groupId>dev.highlander</groupId>
        <artifactId>highlander-spring-boot-3</artifactId>
        <version>0.4.0-SNAPSHOT</version>
      </dependency>
      <dependency>
        <groupId>dev.highlander</groupId>
        <artifactId>highlander-spring-boot-starter</artifactId>
        <version>0.4.0-SNAPSHOT</version>
      </dependency>
      <dependency>
        <groupId>dev.highlander</groupId>
        <artifactId>highlander-spring-boot-test</artifactId>
        <version>0.4.0-SNAPSHOT</version>
      </dependency>
      <dependency>
        <groupId>dev.highlander</groupId>
        <artifactId>highlander-cli</artifactId>
        <version>0.4.0-SNAPSHOT</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <plugins>
      <!-- Nothing to format here, but "./mvnw spotless:apply" stops at a module that does not know the plugin. -->
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>3.11.0</version>
      </plugin>
    </plugins>
  </build>
</project>
