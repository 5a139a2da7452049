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

  <artifactId>tagbahn-thrift-caller</artifactId>
  <name>Tagbahn for Thrift services</name>
  <description>Calls an application's own Thrift services on the hosts that Tagbahn selects.</description>

  <properties>
    <module.name>io.tagbahn.thrift.caller</module.name>
    <stubs>${project.build.directory}/generated-sources/test-stubs</stubs>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.tagbahn</groupId>
      <artifactId>tagbahn-client</artifactId>
    </dependency>
    <!-- The classes of tagbahn-client, for builds that end before that jar is packaged. -->
    <dependency>
      <groupId>io.tagbahn</groupId>
      <artifactId>tagbahn-registry-client</artifactId>
      <scope>provided</scope>
    </dependency>
    <!-- An application may choose another version. The client's own copy is relocated. -->
    <dependency>
      <groupId>org.apache.thrift</groupId>
      <artifactId>libthrift</artifactId>
    </dependency>
    <dependency>
      <groupId>io.tagbahn</groupId>
      <artifactId>tagbahn-integrations-testing</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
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
            <phase>generate-test-sources</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <!-- The profile "prebuilt" turns Ant off, but the build before it has not included this module. -->
              <skip>false</skip>
              <target>
                <property name="compiler" value="${project.basedir}/../../thrift/target/thrift-compiler/bin/thrift"/>
                <property name="idl" value="${project.basedir}/src/test/thrift/ledger.thrift"/>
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
            <phase>generate-test-sources</phase>
            <goals>
              <goal>add-test-source</goal>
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
        <groupId>com.github.siom79.japicmp</groupId>
        <artifactId>japicmp-maven-plugin</artifactId>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- There is nothing to compare with until record-api has run for the first release of this artifact. -->
    <profile>
      <id>no-baseline</id>
      <activation>
        <file>
          <missing>${basedir}/../../tests/compatibility/api/tagbahn-thrift-caller.jar</missing>
        </file>
      </activation>
      <properties>
        <japicmp.skip>true</japicmp.skip>
      </properties>
    </profile>
  </profiles>
</project>
