# Builds the node image for hosts that cannot. The Docker driver copies Coxswain's files into the container.
FROM node:24-trixie-slim
WORKDIR /opt/coxswain
