<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.highlander</groupId>
    <artifactId>highlander-parent</artifactId>
    <version>0.16.0-SNAPSHOT</version>
  </parent>

  <artifactId>highlander-core</artifactId>

  <name>Highlander core</name>
  <description>Singletons, their state machine and supervision, and the interface to lock services.</description>

  <properties>
    <forkCount>2</forkCount>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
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
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit</artifactId>
      <version>${archunit.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.cronutils</groupId>
      <artifactId>cron-utils</artifactId>
      <version>${cron-utils.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-params</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <!-- ArchUnit logs to SLF4J, which would complain that nobody listens. -->
            <slf4j.internal.verbosity>ERROR</slf4j.internal.verbosity>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>mutation</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.pitest</groupId>
            <artifactId>pitest-maven</artifactId>
            <configuration>
              <mutationThreshold>87</mutationThreshold>
              <targetClasses combine.children="append">
                <param>dev.highlander.internal.job.schedule.*</param>
                <param>dev.highlander.internal.reservation.Reservation</param>
                <param>dev.highlander.internal.reservation.ReservationWait</param>
                <param>dev.highlander.internal.singleton.RestartPolicy</param>
                <param>dev.highlander.internal.singleton.ProgressWatch</param>
                <param>dev.highlander.internal.singleton.ProgressWatch$*</param>
                <param>dev.highlander.internal.singleton.HaltReprieve</param>
                <param>dev.highlander.internal.request.WindDown</param>
                <param>dev.highlander.internal.request.WindDown$*</param>
                <param>dev.highlander.internal.request.LastHolder</param>
                <param>dev.highlander.internal.request.StandstillRecords</param>
                <param>dev.highlander.internal.shared.Gossip</param>
                <param>dev.highlander.internal.shared.Stamp</param>
                <param>dev.highlander.internal.lifeline.Certificate*</param>
                <param>dev.highlander.internal.lifeline.KnownProcesses*</param>
                <param>dev.highlander.internal.lifeline.Watchlist</param>
                <param>dev.highlander.internal.lifeline.AnnouncementFormat</param>
                <param>dev.highlander.supervisor.ChildState*</param>
                <param>dev.highlander.supervisor.Refusals</param>
                <param>dev.highlander.internal.supervisor.RestartWindow</param>
                <param>dev.highlander.supervisor.Backoff</param>
                <param>dev.highlander.supervisor.Restart</param>
                <param>dev.highlander.lock.Lease</param>
                <param>dev.highlander.time.LeapDetector</param>
                <param>dev.highlander.time.Time</param>
              </targetClasses>
              <targetTests combine.children="append">
                <param>dev.highlander.internal.job.schedule.*Test</param>
                <param>dev.highlander.internal.reservation.ReservationWaitTest</param>
                <param>dev.highlander.internal.singleton.RestartPolicyTest</param>
                <param>dev.highlander.internal.singleton.ProgressWatchTest</param>
                <param>dev.highlander.internal.singleton.HaltReprieveTest</param>
                <param>dev.highlander.internal.request.WindDownTest</param>
                <param>dev.highlander.internal.request.LastHolderTest</param>
                <param>dev.highlander.internal.request.StandstillSimulationTest</param>
                <param>dev.highlander.internal.shared.GossipTest</param>
                <param>dev.highlander.internal.shared.StoredRequestsTest</param>
                <param>dev.highlander.internal.lifeline.CertificatesTest</param>
                <param>dev.highlander.internal.lifeline.KillExplorationTest</param>
                <param>dev.highlander.internal.lifeline.WatchlistTest</param>
                <param>dev.highlander.internal.verdict.*Test</param>
                <param>dev.highlander.supervisor.BackoffInATreeTest</param>
                <param>dev.highlander.supervisor.EveryKindOfEndTest</param>
                <param>dev.highlander.supervisor.OtpCasesTest</param>
                <param>dev.highlander.lock.LeaseTest</param>
                <param>dev.highlander.time.LeapDetectorTest</param>
                <param>dev.highlander.time.TimeTest</param>
              </targetTests>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
