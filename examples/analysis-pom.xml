<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.tagbahn</groupId>
    <artifactId>tagbahn</artifactId>
    <version>0.10.0</version>
  </parent>

  <artifactId>tagbahn-payments-analysis</artifactId>
  <name>Tagbahn payments example: analysis</name>
  <description>Applies the formatter, Error Prone and NullAway to the payments example, whose own POM has no parent.</description>

  <properties>
    <module.name>org.example.payments</module.name>
    <!-- .ci/check-release runs the test, with the example's own POM. -->
    <skipTests>true</skipTests>
    <!-- Not published. -->
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <maven.source.skip>true</maven.source.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.tagbahn</groupId>
      <artifactId>tagbahn-client</artifactId>
    </dependency>
    <dependency>
      <groupId>io.tagbahn</groupId>
      <artifactId>tagbahn-junit</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <sourceDirectory>payments/src/main/java</sourceDirectory>
    <testSourceDirectory>payments/src/test/java</testSourceDirectory>
    <plugins>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <configuration>
          <java>
            <includes>
              <include>payments/src/*/java/**/*.java</include>
            </includes>
          </java>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
