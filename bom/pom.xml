<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.tagbahn</groupId>
    <artifactId>tagbahn</artifactId>
    <version>0.1.0</version>
  </parent>

  <artifactId>tagbahn-bom</artifactId>
  <packaging>pom</packaging>
  <name>Tagbahn BOM</name>
  <description>The versions of the Tagbahn libraries, for import into dependencyManagement.</description>
  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.tagbahn</groupId>
        <artifactId>tagbahn-ontology</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.tagbahn</groupId>
        <artifactId>tagbahn-thrift</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.tagbahn</groupId>
        <artifactId>tagbahn-registry-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.tagbahn</groupId>
        <artifactId>tagbahn-registry-server</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.tagbahn</groupId>
        <artifactId>tagbahn-grpc</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.tagbahn</groupId>
        <artifactId>tagbahn-spring-cloud</artifactId>
        <version>${project.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>
  <build>
    <plugins>
      <!-- Publishes this POM without its parent, which would impose our third-party versions on users. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>flatten-maven-plugin</artifactId>
        <version>1.8.0</version>
        <configuration>
          <flattenMode>bom</flattenMode>
          <updatePomFile>true</updatePomFile>
          <outputDirectory>${project.build.directory}</outputDirectory>
          <pomElements>
            <dependencies>remove</dependencies>
            <properties>remove</properties>
          </pomElements>
        </configuration>
        <executions>
          <execution>
            <id>flatten</id>
            <phase>process-resources</phase>
            <goals>
              <goal>flatten</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
