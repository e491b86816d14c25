image: shop:test
web:
  greeting: Welcome
  # How long the application waits for its database before it exits.
  connectSeconds: 0
store:
  enabled: true
operator:
  enabled: true
