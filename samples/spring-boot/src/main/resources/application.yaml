spring:
  application:
    name: sample
  datasource:
    url: jdbc:postgresql://localhost:5432/postgres?user=postgres
  sql:
    init:
      mode: always
highlander:
  address: http://localhost:${server.port:8080}
# guide
management:
  endpoints:
    web:
      exposure:
        include: health, info, highlander
  endpoint:
    health:
      show-details: always
# end
