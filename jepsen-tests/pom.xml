<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.caxton</groupId>
    <artifactId>caxton</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>jepsen-tests</artifactId>
  <name>Caxton: consistency tests, benchmarks and demos</name>

  <properties>
    <!-- The servers of a test need the processors more than an optimising compiler does. -->
    <test.jvm.flags>-Xmx1g -Xms256m -XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=200m -XX:+UseParallelGC -XX:+UseTransparentHugePages</test.jvm.flags>
    <caxton.lib>${maven.multiModuleProjectDirectory}/target/caxton/lib</caxton.lib>
    <!-- Whose Java API must go on working: the newest folder in src/released. -->
    <caxton.released>1a072859</caxton.released>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.caxton</groupId>
      <artifactId>raft-server</artifactId>
    </dependency>
    <dependency>
      <groupId>io.caxton</groupId>
      <artifactId>client</artifactId>
    </dependency>
    <dependency>
      <groupId>io.caxton</groupId>
      <artifactId>state-machine</artifactId>
    </dependency>
    <!-- For the seeded bugs, which no server has unless it is started with them. -->
    <dependency>
      <groupId>net.bytebuddy</groupId>
      <artifactId>byte-buddy</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.code.gson</groupId>
      <artifactId>gson</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>s3</artifactId>
    </dependency>
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>sts</artifactId>
    </dependency>
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>sso</artifactId>
    </dependency>
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>ssooidc</artifactId>
    </dependency>
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>url-connection-client</artifactId>
    </dependency>
    <!-- For the demos and the benchmarks. -->
    <dependency>
      <groupId>me.tongfei</groupId>
      <artifactId>progressbar</artifactId>
    </dependency>
    <dependency>
      <groupId>com.rabbitmq</groupId>
      <artifactId>amqp-client</artifactId>
    </dependency>
    <dependency>
      <groupId>org.hdrhistogram</groupId>
      <artifactId>HdrHistogram</artifactId>
    </dependency>
  </dependencies>

  <!-- This module depends on every other one, so its runtime class path is the whole program:
       target/caxton/lib at the root, which bin/caxton starts from. -->
  <build>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifestEntries>
              <Premain-Class>io.caxton.jepsen.bug.BugAgent</Premain-Class>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-clean-plugin</artifactId>
        <executions>
          <execution>
            <id>empty-lib</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>clean</goal>
            </goals>
            <configuration>
              <excludeDefaultDirectories>true</excludeDefaultDirectories>
              <filesets>
                <fileset>
                  <directory>${caxton.lib}</directory>
                </fileset>
              </filesets>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>lib</id>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${caxton.lib}</outputDirectory>
            </configuration>
          </execution>
          <execution>
            <id>own-jar</id>
            <phase>package</phase>
            <goals>
              <goal>copy</goal>
            </goals>
            <configuration>
              <artifactItems>
                <artifactItem>
                  <groupId>${project.groupId}</groupId>
                  <artifactId>${project.artifactId}</artifactId>
                  <version>${project.version}</version>
                </artifactItem>
              </artifactItems>
              <outputDirectory>${caxton.lib}</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <caxton.start.caches>${project.build.directory}/start-caches</caxton.start.caches>
          </systemPropertyVariables>
          <!-- Servers that commands start live for seconds: optimising them only costs. -->
          <environmentVariables>
            <CAXTON_SERVER_FLAGS>-Xmx320m&#10;-XX:+UseSerialGC&#10;-XX:TieredStopAtLevel=1&#10;-XX:+ExitOnOutOfMemoryError&#10;-Dcaxton.log=INFO</CAXTON_SERVER_FLAGS>
          </environmentVariables>
        </configuration>
      </plugin>

      <!-- Programs that use the released client library must compile and run with this one. -->
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <dependencies>
          <dependency>
            <groupId>org.tukaani</groupId>
            <artifactId>xz</artifactId>
            <version>${xz.version}</version>
          </dependency>
        </dependencies>
        <executions>
          <execution>
            <id>released-jar</id>
            <phase>pre-integration-test</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <untar src="src/released/${caxton.released}/build.tar.xz" dest="${project.build.directory}/released/${caxton.released}" compression="xz"/>
                <jar destfile="${project.build.directory}/released/${caxton.released}.jar" basedir="${project.build.directory}/released/${caxton.released}" includes="io/caxton/client/**,io/caxton/testkit/**,io/caxton/v1/**" compress="false"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>com.github.siom79.japicmp</groupId>
        <artifactId>japicmp-maven-plugin</artifactId>
        <configuration>
          <oldVersion>
            <file>
              <path>${project.build.directory}/released/${caxton.released}.jar</path>
            </file>
          </oldVersion>
          <parameter>
            <accessModifier>public</accessModifier>
            <includeExclusively>true</includeExclusively>
            <onlyModified>true</onlyModified>
            <!-- Those of a newer JDK than the one that Maven runs on. -->
            <ignoreMissingClasses>true</ignoreMissingClasses>
            <breakBuildOnBinaryIncompatibleModifications>true</breakBuildOnBinaryIncompatibleModifications>
            <skipHtmlReport>true</skipHtmlReport>
            <skipXmlReport>true</skipXmlReport>
          </parameter>
        </configuration>
        <!-- The ids are part of the message that names what broke. -->
        <executions>
          <execution>
            <id>released client: see docs/extending.md</id>
            <goals>
              <goal>cmp</goal>
            </goals>
            <configuration>
              <newVersion>
                <file>
                  <path>${caxton.lib}/client-${project.version}.jar</path>
                </file>
              </newVersion>
              <parameter>
                <includes>
                  <include>io.caxton.client</include>
                  <include>io.caxton.client.agent</include>
                  <include>io.caxton.client.agent.state</include>
                  <include>io.caxton.client.langchain4j</include>
                  <include>io.caxton.client.run</include>
                  <include>io.caxton.client.store</include>
                  <include>io.caxton.client.value</include>
                </includes>
                <!-- Such as one more method in an interface that users implement. -->
                <breakBuildOnSourceIncompatibleModifications>true</breakBuildOnSourceIncompatibleModifications>
              </parameter>
            </configuration>
          </execution>
          <execution>
            <id>released test kit: see docs/extending.md</id>
            <goals>
              <goal>cmp</goal>
            </goals>
            <configuration>
              <newVersion>
                <file>
                  <path>${maven.multiModuleProjectDirectory}/client/testkit/target/testkit-${project.version}.jar</path>
                </file>
              </newVersion>
              <parameter>
                <includes>
                  <include>io.caxton.testkit</include>
                </includes>
                <breakBuildOnSourceIncompatibleModifications>true</breakBuildOnSourceIncompatibleModifications>
              </parameter>
            </configuration>
          </execution>
          <execution>
            <id>released messages: see docs/extending.md</id>
            <goals>
              <goal>cmp</goal>
            </goals>
            <configuration>
              <newVersion>
                <file>
                  <path>${caxton.lib}/proto-${project.version}.jar</path>
                </file>
              </newVersion>
              <parameter>
                <includes>
                  <include>io.caxton.v1</include>
                </includes>
              </parameter>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
