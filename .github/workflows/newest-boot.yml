name: Newest Spring Boot

# LibraryName shows a renamed field, but only tests show a new one in which a library keeps work.
on:
  schedule:
    - cron: '17 4 * * 1'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  listeners:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - name: Install RabbitMQ
        run: |
          sudo apt-get update -q
          sudo apt-get install -y -q --no-install-recommends rabbitmq-server
          echo /usr/lib/rabbitmq/bin >>"$GITHUB_PATH"
      - name: Choose the newest release of Spring Boot for the tests
        run: |
          version=$(curl -fsS https://repo.maven.apache.org/maven2/org/springframework/boot/spring-boot-dependencies/maven-metadata.xml |
            grep -oP '(?<=<version>)[0-9.]+(?=</version>)' | sort -V | tail -1)
          echo "Spring Boot ${version:?}"
          sed -i "s,<spring-boot4.version>[^<]*,<spring-boot4.version>$version," proof/listeners/boot-4/pom.xml
      - name: Test listeners and flows
        run: >-
          ./mvnw -Pfast,drills -pl proof/listeners/boot-4 -am test -Dsurefire.failIfNoSpecifiedTests=false
          -Dtest='**/listeners/*Test,!*ComparisonTest'
