<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.highlander</groupId>
    <artifactId>highlander-proof</artifactId>
    <version>0.5.0-SNAPSHOT</version>
  </parent>

  <artifactId>highlander-coverage</artifactId>
  <packaging>pom</packaging>

  <name>Highlander coverage</name>
  <description>Not published: what the tests of all modules together cover of the classes that decide.</description>

  <dependencies>
    <dependency>
      <groupId>dev.highlander</groupId>
      <artifactId>highlander-core</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.highlander</groupId>
      <artifactId>highlander-testkit</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.highlander</groupId>
      <artifactId>highlander-postgres</artifactId>
    </dependency>
  </dependencies>

  <build>
    <!-- What "check" looks at: the classes of both modules, unpacked. -->
    <outputDirectory>${project.build.directory}/classes</outputDirectory>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>classes</id>
            <phase>verify</phase>
            <goals>
              <goal>unpack-dependencies</goal>
            </goals>
            <configuration>
              <includeArtifactIds>highlander-core,highlander-postgres</includeArtifactIds>
              <includes>dev/highlander/**</includes>
              <outputDirectory>${project.build.outputDirectory}</outputDirectory>
              <overWriteSnapshots>true</overWriteSnapshots>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.jacoco</groupId>
        <artifactId>jacoco-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>report</id>
            <phase>verify</phase>
            <goals>
              <goal>report-aggregate</goal>
            </goals>
          </execution>
          <execution>
            <id>merge</id>
            <phase>verify</phase>
            <goals>
              <goal>merge</goal>
            </goals>
            <configuration>
              <destFile>${project.build.directory}/all.exec</destFile>
              <fileSets>
                <fileSet>
                  <directory>${project.basedir}/../..</directory>
                  <includes>
                    <include>highlander-core/target/jacoco.exec</include>
                    <include>highlander-testkit/target/jacoco.exec</include>
                    <include>services/postgres/target/jacoco.exec</include>
                  </includes>
                </fileSet>
              </fileSets>
            </configuration>
          </execution>
          <!-- What decides without a thread, a file or a socket of its own. -->
          <execution>
            <id>decisions</id>
            <phase>verify</phase>
            <goals>
              <goal>check</goal>
            </goals>
            <configuration>
              <dataFile>${project.build.directory}/all.exec</dataFile>
              <includes>
                <!-- Whether a child runs, is restarted or is stopped, and when: the pure machines and what they ask. -->
                <include>dev/highlander/internal/singleton/SingletonMachine*.class</include>
                <include>dev/highlander/internal/singleton/RestartPolicy.class</include>
                <include>dev/highlander/internal/singleton/ProgressWatch.class</include>
                <include>dev/highlander/supervisor/SupervisorMachine*.class</include>
                <include>dev/highlander/supervisor/ChildState*.class</include>
                <include>dev/highlander/supervisor/Refusals.class</include>
                <include>dev/highlander/supervisor/RestartWindow.class</include>
                <include>dev/highlander/supervisor/Backoff.class</include>
                <include>dev/highlander/supervisor/Restart.class</include>
                <include>dev/highlander/supervisor/Exit.class</include>
                <include>dev/highlander/supervisor/Shutdown.class</include>
                <include>dev/highlander/lock/Lease.class</include>
                <!-- Which drains and pauses a node obeys. -->
                <include>dev/highlander/internal/request/StandstillMachine*.class</include>
                <include>dev/highlander/internal/request/StandstillRecords.class</include>
                <include>dev/highlander/internal/shared/Gossip.class</include>
                <include>dev/highlander/internal/shared/Stamp.class</include>
                <!-- Who may run it: the pure protocol, what it hears and says, and until when a hold is trusted. -->
                <include>dev/highlander/postgres/internal/protocol/PostgresProtocol*.class</include>
                <include>dev/highlander/postgres/internal/protocol/Tenures*.class</include>
                <include>dev/highlander/postgres/internal/protocol/LastHeard*.class</include>
                <include>dev/highlander/postgres/internal/protocol/TrySchedule.class</include>
                <include>dev/highlander/postgres/internal/protocol/Message*.class</include>
                <include>dev/highlander/postgres/internal/protocol/Presence*.class</include>
                <include>dev/highlander/postgres/internal/protocol/LockId*.class</include>
                <include>dev/highlander/postgres/internal/protocol/Digest.class</include>
                <include>dev/highlander/spi/Sent.class</include>
                <include>dev/highlander/spi/ServiceHold.class</include>
                <include>dev/highlander/spi/Trust.class</include>
                <include>dev/highlander/postgres/internal/protocol/PostgresRules.class</include>
                <include>dev/highlander/internal/lifeline/Certificate*.class</include>
                <include>dev/highlander/internal/lifeline/Watchlist.class</include>
                <include>dev/highlander/internal/lifeline/AnnouncementFormat*.class</include>
                <!-- What a child may do, by its term. -->
                <include>dev/highlander/internal/singleton/HeldTerm.class</include>
                <!-- What time it is, what is due, and in which order. -->
                <include>dev/highlander/time/Time.class</include>
                <include>dev/highlander/time/LeapDetector.class</include>
                <include>dev/highlander/time/ThreadAgenda*.class</include>
                <!-- What a key, a node, a lock's record or a URL means, and what is refused with which remedy. -->
                <include>dev/highlander/lock/Key*.class</include>
                <include>dev/highlander/lock/Namespace.class</include>
                <include>dev/highlander/postgres/internal/url/DatabaseUrlParser*.class</include>
                <include>dev/highlander/postgres/internal/session/Problems.class</include>
                <include>dev/highlander/lock/Names.class</include>
                <include>dev/highlander/internal/files/LockRecord.class</include>
              </includes>
              <rules>
                <rule>
                  <element>BUNDLE</element>
                  <limits>
                    <limit>
                      <counter>LINE</counter>
                      <minimum>0.95</minimum>
                    </limit>
                    <limit>
                      <counter>BRANCH</counter>
                      <minimum>0.95</minimum>
                    </limit>
                  </limits>
                </rule>
              </rules>
            </configuration>
          </execution>
          <!-- What carries decisions out. Lower, so that it does not fall, since part of it is for surroundings that no test has. -->
          <execution>
            <id>deeds</id>
            <phase>verify</phase>
            <goals>
              <goal>check</goal>
            </goals>
            <configuration>
              <dataFile>${project.build.directory}/all.exec</dataFile>
              <includes>
                <!-- Give the machines threads and time. -->
                <include>dev/highlander/internal/singleton/NodeRuntime.class</include>
                <include>dev/highlander/internal/singleton/ChildUnderTerm.class</include>
                <include>dev/highlander/internal/singleton/SingletonRunner*.class</include>
                <include>dev/highlander/internal/singleton/OpenSingleton.class</include>
                <include>dev/highlander/supervisor/SupervisorRunner*.class</include>
                <include>dev/highlander/supervisor/ChildRun*.class</include>
                <include>dev/highlander/internal/supervisor/TaskChild.class</include>
                <include>dev/highlander/internal/supervisor/ServiceChild.class</include>
                <include>dev/highlander/internal/supervisor/CommandChild.class</include>
                <!-- Lock files: many branches are for file systems that fail, or that are not POSIX. -->
                <include>dev/highlander/lock/Local*.class</include>
                <include>dev/highlander/internal/files/LocalMessages.class</include>
                <include>dev/highlander/internal/files/LockFile*.class</include>
                <include>dev/highlander/internal/files/LockDirectory.class</include>
                <include>dev/highlander/lock/Node.class</include>
                <!-- Talk to a server: some branches are for servers and poolers that are not among those of the tests. -->
                <include>dev/highlander/postgres/internal/session/Admission*.class</include>
                <include>dev/highlander/postgres/internal/session/ProtocolRunner*.class</include>
                <include>dev/highlander/postgres/internal/session/SessionConnection*.class</include>
                <include>dev/highlander/postgres/internal/session/PostgresSession*.class</include>
                <include>dev/highlander/postgres/PostgresLocks*.class</include>
              </includes>
              <rules>
                <rule>
                  <element>BUNDLE</element>
                  <limits>
                    <limit>
                      <counter>LINE</counter>
                      <minimum>0.90</minimum>
                    </limit>
                    <limit>
                      <counter>BRANCH</counter>
                      <minimum>0.85</minimum>
                    </limit>
                  </limits>
                </rule>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
