<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.caxton</groupId>
    <artifactId>caxton</artifactId>
    <version>0.2.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>tools</artifactId>
  <name>Caxton: demos and benchmarks</name>

  <dependencies>
    <dependency>
      <groupId>io.caxton</groupId>
      <artifactId>raft-server</artifactId>
    </dependency>
    <dependency>
      <groupId>io.caxton</groupId>
      <artifactId>cli</artifactId>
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

  <!-- Only "caxton demo" and "caxton bench" have these jars on their class path. -->
  <build>
    <plugins>
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>assemble</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <delete dir="${caxton.out}/tools"/>
                <copy todir="${caxton.out}/tools" flatten="true">
                  <file file="${project.build.directory}/${project.build.finalName}.jar"/>
                  <file file="${com.rabbitmq:amqp-client:jar}"/>
                  <file file="${org.hdrhistogram:HdrHistogram:jar}"/>
                </copy>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
