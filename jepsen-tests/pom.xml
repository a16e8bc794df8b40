<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.caxton</groupId>
    <artifactId>caxton</artifactId>
    <version>0.2.0</version>
  </parent>

  <artifactId>jepsen-tests</artifactId>
  <name>Caxton: fault injection and system tests</name>

  <properties>
    <!-- Whose Java API must go on working: the newest folder in src/released. -->
    <caxton.released>7c72a15c</caxton.released>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.caxton</groupId>
      <artifactId>tools</artifactId>
    </dependency>
    <!-- For the seeded bugs, which no server has unless it is started with them. -->
    <dependency>
      <groupId>net.bytebuddy</groupId>
      <artifactId>byte-buddy</artifactId>
    </dependency>
  </dependencies>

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
            <id>assemble</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <delete dir="${caxton.out}/jepsen"/>
                <copy todir="${caxton.out}/jepsen" flatten="true">
                  <file file="${project.build.directory}/${project.build.finalName}.jar"/>
                  <file file="${net.bytebuddy:byte-buddy:jar}"/>
                </copy>
              </target>
            </configuration>
          </execution>
          <!-- Programs that use the released client library must compile and run with this one. -->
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
            <id>released client: see docs/internals/extending.md</id>
            <goals>
              <goal>cmp</goal>
            </goals>
            <configuration>
              <newVersion>
                <file>
                  <path>${maven.multiModuleProjectDirectory}/client/target/client-${project.version}.jar</path>
                </file>
              </newVersion>
              <parameter>
                <includes>
                  <include>io.caxton.client</include>
                  <include>io.caxton.client.agent</include>
                  <include>io.caxton.client.agent.state</include>
                  <include>io.caxton.client.codec</include>
                  <include>io.caxton.client.durable</include>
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
            <id>released test kit: see docs/internals/extending.md</id>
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
            <id>released messages: see docs/internals/extending.md</id>
            <goals>
              <goal>cmp</goal>
            </goals>
            <configuration>
              <newVersion>
                <file>
                  <path>${maven.multiModuleProjectDirectory}/proto/target/proto-${project.version}.jar</path>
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
