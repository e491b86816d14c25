#!/bin/sh
# Starts PostgreSQL, and creates the shop's database if the volume is empty.
set -eu
if [ ! -d /data/postgres ]; then
  rm -rf /data/new
  initdb --username=shop --auth=trust --encoding=UTF8 --no-sync /data/new
  echo 'host all shop all trust' >> /data/new/pg_hba.conf
  postgres --single -D /data/new postgres < /app/schema.sql
  mv /data/new /data/postgres
fi
exec postgres -D /data/postgres -h '*' -k /tmp
