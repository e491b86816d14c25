apiVersion: v2
name: shop
description: A web application with PostgreSQL, Redis, etcd and an operator
version: 1.0.0
