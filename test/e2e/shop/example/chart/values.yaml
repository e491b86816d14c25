image: shop:test
web:
  greeting: Welcome
  # How long the application waits for its database before it exits.
  connectSeconds: 0
postgres:
  # Kubernetes does not require a container to declare its port.
  containerPort: null
store:
  enabled: true
operator:
  enabled: true
