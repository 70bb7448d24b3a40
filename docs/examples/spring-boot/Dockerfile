FROM eclipse-temurin:25-jre
COPY target/shop.jar /shop.jar
USER 65532
ENTRYPOINT ["java", "-jar", "/shop.jar"]
