"""Runs in the shop's image. Prints the milliseconds that PostgreSQL, Redis and the application need after a crash."""
import os
import signal
import subprocess
import time
from urllib.request import urlopen

commands = [["sh", "postgres.sh"], ["redis-server"], ["python3", "web.py"]]
env = {**os.environ, "CONNECT_SECONDS": "60"}

start = time.monotonic()
programs = [subprocess.Popen(command, env=env, stdout=2) for command in commands]
while True:
    try:
        urlopen("http://127.0.0.1:8080/products/tea")
        break
    except OSError:
        if any(program.poll() is not None for program in programs):
            raise
        time.sleep(0.02)
print(round(1000 * (time.monotonic() - start)))

# After SIGQUIT, PostgreSQL has to recover from its log.
for program, stop_signal in zip(programs, [signal.SIGQUIT, signal.SIGKILL, signal.SIGKILL]):
    program.send_signal(stop_signal)
    program.wait()
