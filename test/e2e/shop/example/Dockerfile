FROM debian:trixie-slim
COPY packages.txt requirements.txt /tmp/
RUN apt-get update && xargs apt-get install --yes --no-install-recommends python3-pip < /tmp/packages.txt
RUN pip install --break-system-packages --no-deps --requirement=/tmp/requirements.txt
COPY app /app
WORKDIR /app
ENV PATH=/usr/lib/postgresql/17/bin:/usr/bin
USER 65534
