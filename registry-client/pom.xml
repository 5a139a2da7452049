<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.tagbahn</groupId>
    <artifactId>tagbahn</artifactId>
    <version>0.10.0</version>
  </parent>

  <artifactId>tagbahn-registry-client</artifactId>
  <name>Tagbahn registry client</name>
  <description>The Java client: registration, discovery and resilient calls to services.</description>

  <properties>
    <module.name>io.tagbahn.client</module.name>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.tagbahn</groupId>
      <artifactId>tagbahn-ontology</artifactId>
    </dependency>
    <dependency>
      <groupId>io.tagbahn</groupId>
      <artifactId>tagbahn-thrift</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <!-- Only ClientMetrics and CallerMetrics use it. -->
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-core</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.tagbahn</groupId>
      <artifactId>tagbahn-registry-server</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.tagbahn</groupId>
      <artifactId>tagbahn-test-support</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-jdk14</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>add-fixtures</id>
            <goals>
              <goal>add-test-source</goal>
            </goals>
            <configuration>
              <sources>
                <source>../registry-server/src/fixtures/java</source>
                <source>src/fixtures/java</source>
              </sources>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>com.github.siom79.japicmp</groupId>
        <artifactId>japicmp-maven-plugin</artifactId>
        <configuration>
          <!-- The forms that take a HostQuery cover these, so their users only have to recompile. -->
          <parameter>
            <excludes>
              <exclude>io.tagbahn.client.calls.Caller#of(io.tagbahn.client.SemanticCopy,io.tagbahn.semantics.MatchQuery)</exclude>
              <exclude>io.tagbahn.client.calls.Caller#of(io.tagbahn.client.SemanticCopy,io.tagbahn.semantics.MatchQuery,io.tagbahn.client.calls.CallerConfig)</exclude>
              <exclude>io.tagbahn.client.calls.Caller#of(io.tagbahn.client.SemanticCopy,io.tagbahn.semantics.MatchQuery,io.tagbahn.client.calls.CallerConfig,java.util.function.Function,io.tagbahn.client.calls.CallListener)</exclude>
            </excludes>
          </parameter>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-javadoc-plugin</artifactId>
            <configuration>
              <!-- Descriptions, selectors and the value types are part of the client's API, so its Javadoc includes them. -->
              <sourcepath>${project.build.sourceDirectory};${project.basedir}/../model/src/main/java;${project.basedir}/../ontology/src/main/java</sourcepath>
              <additionalDependencies>
                <additionalDependency>
                  <groupId>org.yaml</groupId>
                  <artifactId>snakeyaml</artifactId>
                  <version>${snakeyaml.version}</version>
                </additionalDependency>
              </additionalDependencies>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
