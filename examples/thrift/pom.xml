<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.tagbahn</groupId>
    <artifactId>tagbahn-integrations</artifactId>
    <version>0.10.0</version>
    <relativePath>../../tests/integrations/pom.xml</relativePath>
  </parent>

  <artifactId>tagbahn-thrift-example</artifactId>
  <name>Tagbahn for Thrift services: example</name>
  <description>Carriers in Java and Python, and a shop that books with the cheapest.</description>

  <properties>
    <module.name>org.example.shipping</module.name>
    <stubs>${project.build.directory}/generated-sources/stubs</stubs>
    <!-- Not published. -->
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <maven.source.skip>true</maven.source.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.tagbahn</groupId>
      <artifactId>tagbahn-thrift-caller</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>io.tagbahn</groupId>
      <artifactId>tagbahn-junit</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- The module "thrift" has unpacked the compiler. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>generate-stubs</id>
            <phase>generate-sources</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <!-- The profile "prebuilt" turns Ant off, but the build before it has not included this module. -->
              <skip>false</skip>
              <target>
                <property name="compiler" value="${project.basedir}/../../thrift/target/thrift-compiler/bin/thrift"/>
                <property name="idl" value="${project.basedir}/carrier.thrift"/>
                <mkdir dir="${stubs}"/>
                <exec executable="${compiler}" failonerror="true">
                  <arg line="-strict --gen java:generated_annotations=suppress --gen py -out"/>
                  <arg value="${stubs}"/>
                  <arg value="${idl}"/>
                </exec>
                <!-- Newer compilers warn about the generated file header, which is a dangling doc comment. -->
                <replaceregexp match="\A/\*\*" replace="/*">
                  <fileset dir="${stubs}" includes="**/*.java"/>
                </replaceregexp>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>add-stubs</id>
            <phase>generate-sources</phase>
            <goals>
              <goal>add-source</goal>
            </goals>
            <configuration>
              <sources>
                <source>${stubs}</source>
              </sources>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>copy-libraries</id>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
