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

  <artifactId>tagbahn-integrations</artifactId>
  <packaging>pom</packaging>
  <name>Tagbahn integrations</name>
  <description>Tagbahn in the frameworks that services are written with.</description>

  <modules>
    <module>testing</module>
    <module>plain-java</module>
    <module>grpc</module>
    <module>grpc-example</module>
    <module>spring-cloud</module>
    <module>spring-cloud-example</module>
  </modules>

  <properties>
    <grpc.version>1.85.1</grpc.version>
    <jsr305.version>3.0.2</jsr305.version>
    <!-- The newest line of Boot that runs on Java 17 together with a release of Spring Cloud; 3.5 and 2025.0 belong together. -->
    <spring-boot.version>3.5.16</spring-boot.version>
    <spring-cloud.version>2025.0.3</spring-cloud.version>
    <!-- The default build leaves these modules out, so they run all their tests, with or without -Pslow. -->
    <test.groups/>
    <test.excludedGroups/>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.tagbahn</groupId>
        <artifactId>tagbahn-integrations-testing</artifactId>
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
      <!-- Annotations that those of Spring are made of; the compiler asks for them, nothing that runs does. -->
      <dependency>
        <groupId>com.google.code.findbugs</groupId>
        <artifactId>jsr305</artifactId>
        <version>${jsr305.version}</version>
      </dependency>
      <dependency>
        <groupId>io.grpc</groupId>
        <artifactId>grpc-bom</artifactId>
        <version>${grpc.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <!--
        The root's, once more and before Boot's, which would stand otherwise: the client library needs Netty 4.2, and the node
        that tests run in this process its own metrics, traces and JSON.
      -->
      <dependency>
        <groupId>com.fasterxml.jackson</groupId>
        <artifactId>jackson-bom</artifactId>
        <version>${jackson.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-bom</artifactId>
        <version>${micrometer.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.opentelemetry</groupId>
        <artifactId>opentelemetry-bom</artifactId>
        <version>${opentelemetry.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.prometheus</groupId>
        <artifactId>prometheus-metrics-bom</artifactId>
        <version>${prometheus-metrics.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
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
        <version>${spring-boot.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.springframework.cloud</groupId>
        <artifactId>spring-cloud-dependencies</artifactId>
        <version>${spring-cloud.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>
</project>
