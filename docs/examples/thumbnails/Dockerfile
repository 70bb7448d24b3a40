FROM debian:trixie-slim
COPY thumbnail /usr/local/bin/
COPY pictures /pictures
