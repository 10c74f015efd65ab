<configuration>
  <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d %level [%thread] %logger: %msg%n%ex{5}</pattern>
    </encoder>
  </appender>
  <logger name="p6spy" level="WARN" />
  <root level="INFO">
    <appender-ref ref="out" />
  </root>
</configuration>
