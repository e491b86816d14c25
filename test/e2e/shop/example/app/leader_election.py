"""Leader election with a Lease, and with the identities and the durations of controller-runtime."""
import os
import socket
import threading
import time
import traceback
import uuid
from datetime import datetime, timezone

from kubernetes_api import call, namespace

LEASE_SECONDS = 15
RETRY_SECONDS = 2

path = f"/apis/coordination.k8s.io/v1/namespaces/{namespace}/leases/operator"
identity = f"{socket.gethostname()}_{uuid.uuid4()}"
renewal = threading.Lock()


def write_holder(lease, holder):
    now = datetime.now(timezone.utc).isoformat(timespec="microseconds")
    spec = {"holderIdentity": holder, "leaseDurationSeconds": LEASE_SECONDS, "renewTime": now}
    call("PUT", path, {**lease, "spec": spec})


def wait_until_free():
    last_spec = None
    while True:
        lease = call("GET", path)
        if lease["spec"] != last_spec:
            last_spec = lease["spec"]
            expiry = time.monotonic() + LEASE_SECONDS
        if not last_spec.get("holderIdentity") or time.monotonic() > expiry:
            return lease
        time.sleep(RETRY_SECONDS)


def read_own_lease():
    lease = call("GET", path)
    if lease["spec"].get("holderIdentity") != identity:
        raise RuntimeError("leader election lost")
    return lease


def renew_or_exit():
    try:
        while True:
            time.sleep(RETRY_SECONDS)
            with renewal:
                write_holder(read_own_lease(), identity)
    except Exception:
        traceback.print_exc()
        os._exit(1)


def acquire():
    write_holder(wait_until_free(), identity)
    threading.Thread(target=renew_or_exit, daemon=True).start()


def release():
    renewal.acquire()
    write_holder(read_own_lease(), "")
