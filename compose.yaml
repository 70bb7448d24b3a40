# This file lets `docker compose up` work at the top of a checkout. compose/compose.yaml describes the services.
name: gleaner
include: [compose/compose.yaml]
