# Builds the image of a node for hosts that cannot. Its containers get the project's own files from the one who starts them.
FROM node:24-trixie-slim
WORKDIR /opt/coxswain
