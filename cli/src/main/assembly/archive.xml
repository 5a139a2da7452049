<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: Apache-2.0 -->
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0"
          xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
          xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 http://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <id>archive</id>
  <formats>
    <format>tar.gz</format>
  </formats>
  <baseDirectory>tagbahn-${project.version}</baseDirectory>
  <componentDescriptors>
    <componentDescriptor>src/main/assembly/content.xml</componentDescriptor>
  </componentDescriptors>
  <fileSets>
    <!-- The paths in the archive are released, so some differ from those of a checkout. cli/pom.xml adapts the links. -->
    <fileSet>
      <directory>${project.build.directory}/manual</directory>
      <outputDirectory>.</outputDirectory>
    </fileSet>
    <fileSet>
      <directory>${project.basedir}/..</directory>
      <outputDirectory>.</outputDirectory>
      <includes>
        <include>docs/**</include>
        <include>examples/shop/**</include>
        <include>examples/*.yaml</include>
        <include>integrations/conformance/**</include>
        <include>integrations/node/**</include>
        <include>integrations/python/**</include>
        <include>integrations/applications/*/src/**</include>
        <include>thrift/src/main/thrift/registry.thrift</include>
        <include>thrift/src/main/thrift/tagbahn.thrift</include>
      </includes>
      <excludes>
        <exclude>docs/**/*.md</exclude>
        <exclude>integrations/*/README.md</exclude>
        <exclude>**/node_modules/**</exclude>
        <exclude>**/__pycache__/**</exclude>
        <exclude>integrations/*/gen/**</exclude>
      </excludes>
    </fileSet>
    <fileSet>
      <directory>${project.basedir}/../examples/java/src/main</directory>
      <outputDirectory>integrations/plain-java/src/main</outputDirectory>
    </fileSet>
    <fileSet>
      <directory>${project.basedir}/../examples/grpc/src/main</directory>
      <outputDirectory>integrations/grpc-example/src/main</outputDirectory>
    </fileSet>
    <fileSet>
      <directory>${project.basedir}/../examples/spring-cloud/src/main</directory>
      <outputDirectory>integrations/spring-cloud-example/src/main</outputDirectory>
    </fileSet>
  </fileSets>
</assembly>
