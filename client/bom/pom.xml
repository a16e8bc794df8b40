<?xml version="1.0" encoding="UTF-8"?>
<!-- Without a parent: whoever imports it gets the versions of Caxton's own artifacts and no others. -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.caxton</groupId>
  <artifactId>caxton-bom</artifactId>
  <version>0.2.0</version>
  <packaging>pom</packaging>
  <name>Caxton: versions for those who use it</name>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.caxton</groupId>
        <artifactId>client</artifactId>
        <version>0.2.0</version>
      </dependency>
      <dependency>
        <groupId>io.caxton</groupId>
        <artifactId>proto</artifactId>
        <version>0.2.0</version>
      </dependency>
      <dependency>
        <groupId>io.caxton</groupId>
        <artifactId>testkit</artifactId>
        <version>0.2.0</version>
      </dependency>
    </dependencies>
  </dependencyManagement>
</project>
