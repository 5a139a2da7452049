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
    <!-- These files have the same paths as in a checkout, so that the manual's links and commands work in both. -->
    <fileSet>
      <directory>${project.basedir}/..</directory>
      <outputDirectory>.</outputDirectory>
      <includes>
        <include>README.md</include>
        <include>CONTRIBUTING.md</include>
        <include>SECURITY.md</include>
        <include>docs/**</include>
        <include>clients/node/README.md</include>
        <include>clients/python/README.md</include>
        <include>examples</include>
        <include>examples/payments/**</include>
        <include>examples/shop/**</include>
        <include>examples/*.yaml</include>
        <include>examples/grpc/src/main/**</include>
        <include>examples/java/src/main/**</include>
        <include>examples/spring-cloud/src/main/**</include>
        <include>examples/thrift/**</include>
        <include>tests/conformance/**</include>
        <include>tests/frameworks/*/src/**</include>
        <include>thrift/src/main/thrift/registry.thrift</include>
        <include>thrift/src/main/thrift/tagbahn.thrift</include>
      </includes>
      <excludes>
        <exclude>examples/payments/target/**</exclude>
        <exclude>examples/thrift/target/**</exclude>
        <exclude>examples/thrift/pom.xml</exclude>
        <exclude>examples/thrift/src/test/**</exclude>
        <exclude>**/node_modules/**</exclude>
        <exclude>**/__pycache__/**</exclude>
      </excludes>
    </fileSet>
  </fileSets>
</assembly>
