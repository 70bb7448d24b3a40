<?xml version="1.0" encoding="UTF-8"?>
<!-- For a handler that brings Logback but no logback.xml. Logback's own default prints every debug message on standard output. -->
<configuration>
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%level %logger: %message%n</pattern>
    </encoder>
  </appender>
  <root level="INFO">
    <appender-ref ref="stderr"/>
  </root>
</configuration>
