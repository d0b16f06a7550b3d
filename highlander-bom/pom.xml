<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- No parent: whoever imports this would also import the versions that the parent manages for our own build. -->
  <groupId>dev.highlander</groupId>
  <artifactId>highlander-bom</artifactId>
  <version>0.16.0-SNAPSHOT</version>
  <packaging>pom</packaging>

  <name>Highlander BOM</name>
  <description>One version for all published modules of Highlander.</description>
  <url>https://highlander.invalid</url>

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
      <url>https://highlander.invalid</url>
    </developer>
  </developers>

  <scm>
    <connection>scm:git:https://highlander.invalid/highlander.git</connection>
    <url>https://highlander.invalid/highlander</url>
  </scm>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>dev.highlander</groupId>
        <artifactId>highlander-core</artifactId>
        <version>0.16.0-SNAPSHOT</version>
      </dependency>
      <dependency>
        <groupId>dev.highlander</groupId>
        <artifactId>highlander-testkit</artifactId>
        <version>0.16.0-SNAPSHOT</version>
      </dependency>
      <dependency>
        <groupId>dev.highlander</groupId>
        <artifactId>highlander-postgres</artifactId>
        <version>0.16.0-SNAPSHOT</version>
      </dependency>
      <dependency>
        <groupId>dev.highlander</groupId>
        <artifactId>highlander-jdbc</artifactId>
        <version>0.16.0-SNAPSHOT</version>
      </dependency>
      <dependency>
        <groupId>dev.highlander</groupId>
        <artifactId>highlander-micrometer</artifactId>
        <version>0.16.0-SNAPSHOT</version>
      </dependency>
      <dependency>
        <groupId>dev.highlander</groupId>
        <artifactId>highlander-page</artifactId>
        <version>0.16.0-SNAPSHOT</version>
      </dependency>
      <dependency>
        <groupId>dev.highlander</groupId>
        <artifactId>highlander-cluster</artifactId>
        <version>0.16.0-SNAPSHOT</version>
      </dependency>
      <dependency>
        <groupId>dev.highlander</groupId>
        <artifactId>highlander-store</artifactId>
        <version>0.16.0-SNAPSHOT</version>
      </dependency>
      <dependency>
        <groupId>dev.highlander</groupId>
        <artifactId>highlander-store-testkit</artifactId>
        <version>0.16.0-SNAPSHOT</version>
      </dependency>
      <dependency>
        <groupId>dev.highlander</groupId>
        <artifactId>highlander-kubernetes</artifactId>
        <version>0.16.0-SNAPSHOT</version>
      </dependency>
      <dependency>
        <groupId>dev.highlander</groupId>
        <artifactId>highlander-redis</artifactId>
        <version>0.16.0-SNAPSHOT</version>
      </dependency>
      <dependency>
        <groupId>dev.highlander</groupId>
        <artifactId>highlander-mongodb</artifactId>
        <version>0.16.0-SNAPSHOT</version>
      </dependency>
      <dependency>
        <groupId>dev.highlander</groupId>
        <artifactId>highlander-spring-boot</artifactId>
        <version>0.16.0-SNAPSHOT</version>
      </dependency>
      <dependency>
        <groupId>dev.highlander</groupId>
        <artifactId>highlander-spring-boot-4</artifactId>
        <version>0.16.0-SNAPSHOT</version>
      </dependency>
      <dependency>
        <groupId>dev.highlander</groupId>
        <artifactId>highlander-spring-boot-3</artifactId>
        <version>0.16.0-SNAPSHOT</version>
      </dependency>
      <dependency>
        <groupId>dev.highlander</groupId>
        <artifactId>highlander-spring-boot-starter</artifactId>
        <version>0.16.0-SNAPSHOT</version>
      </dependency>
      <dependency>
        <groupId>dev.highlander</groupId>
        <artifactId>highlander-spring-boot-test</artifactId>
        <version>0.16.0-SNAPSHOT</version>
      </dependency>
      <dependency>
        <groupId>dev.highlander</groupId>
        <artifactId>highlander-cli</artifactId>
        <version>0.16.0-SNAPSHOT</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <plugins>
      <!-- Nothing to format here, but "./mvnw spotless:apply" stops at a module that does not know the plugin. -->
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>3.12.0</version>
      </plugin>
    </plugins>
  </build>

  <!-- These repeat two profiles of .mvn/checks, because this pom has no parent. -->
  <profiles>
    <profile>
      <id>release</id>
      <properties>
        <maven.install.skip>true</maven.install.skip>
        <altDeploymentRepository>bundle::file:${maven.multiModuleProjectDirectory}/target/central</altDeploymentRepository>
      </properties>
    </profile>

    <profile>
      <id>signed</id>
      <activation>
        <property><name>gpg.keyname</name></property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-gpg-plugin</artifactId>
            <version>3.2.8</version>
            <executions>
              <execution>
                <id>sign</id>
                <goals><goal>sign</goal></goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
